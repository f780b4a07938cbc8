package io.dunlin.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Collects the results of one seed, checks their bounds, and compares those of seed 1 with a golden file. A table that
 * differs is written to target/, so that it can be reviewed and replace the golden file.
 *
 * <p>{@code -Ddunlin.seeds=1-20} selects other seeds. {@code -Ddunlin.rows='CHURN 1000'} runs only the rows whose label
 * contains that regular expression, and compares no golden file. Each row is printed with its label.
 */
final class ReviewedTable {
    static final String SEEDS = "io.dunlin.gossip.ReviewedTable#seeds";

    private static final long REVIEWED_SEED = 1;
    private static final Pattern ROWS = Pattern.compile(System.getProperty("dunlin.rows", ""));

    private final long seed;
    private final StringBuilder text = new StringBuilder();
    private final List<String> violations = new ArrayList<>();
    private String label = "";

    ReviewedTable(long seed) {
        this.seed = seed;
    }

    static LongStream seeds() {
        String[] range = System.getProperty("dunlin.seeds", "" + REVIEWED_SEED).split("-", 2);
        return LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
    }

    /** Runs an experiment, and returns its lines of the table. */
    interface Experiment {
        String run(long seed);
    }

    void section(String title, String header) {
        text.append(text.isEmpty() ? "## " : "\n## ").append(title).append('\n').append(header);
    }

    void row(String label, Experiment experiment) {
        if (ROWS.matcher(label).find()) {
            this.label = "seed " + seed + ", " + label;
            long began = System.nanoTime();
            String row = experiment.run(seed);
            text.append(row);
            System.out.printf("%s (%d ms): %s", this.label, (System.nanoTime() - began) / 1_000_000, row);
        }
    }

    /** Checks a bound of the current row. A violation fails the test at its end, so that the other rows still run. */
    void atMost(double bound, String what, double actual) {
        if (Double.compare(actual, bound) > 0) {
            violations.add(label + ": " + what + " is " + actual + ", expected at most " + bound);
            System.out.println(violations.getLast());
        }
    }

    void assertBounds() {
        assertThat(violations).isEmpty();
    }

    void assertBoundsAndCompare(String name) throws IOException {
        String table = text.toString();
        String expected = seed == REVIEWED_SEED && ROWS.pattern().isEmpty() ? reviewed(name) : table;
        if (!table.equals(expected)) {
            Files.writeString(Path.of("target", name), table);
        }
        assertBounds();
        assertThat(table).as("target/" + name + " has what was found").isEqualTo(expected);
    }

    private static String reviewed(String name) throws IOException {
        try (InputStream file = ReviewedTable.class.getResourceAsStream(name)) {
            String reviewed = file == null ? "" : new String(file.readAllBytes(), UTF_8);
            return reviewed.substring(Math.max(0, reviewed.indexOf("## ")));
        }
    }
}
