package io.dunlin.cli.demo;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reports the results of the demo's checks. Prints one line per completed check and a summary table at the end, and
 * optionally writes a JSON file. Not thread-safe.
 */
final class DemoReport {
    private final PrintWriter out;
    private final boolean useCheckMarks;
    private final List<Result> shown = new ArrayList<>();
    private final List<Result> results = new ArrayList<>();

    /** The outcome of a check. {@code HELD} means that it passed. */
    enum Verdict {
        @JsonProperty("held")
        HELD,
        @JsonProperty("failed")
        FAILED,
        @JsonProperty("skipped")
        SKIPPED
    }

    /**
     * The result of one check.
     *
     * @param program the program that performed the check
     * @param seen the measurements if the check passed, otherwise the reason for the failure or skip
     */
    record Result(String check, String from, String to, String program, Verdict verdict, String seen) {}

    /**
     * The contents of the JSON file.
     *
     * @param held whether no check failed
     * @param skipped the number of checks that did not run
     */
    private record File(boolean held, int skipped, String version, String java, String kernel, List<Result> results) {}

    DemoReport(PrintWriter out, Charset terminal) {
        this.out = out;
        this.useCheckMarks = terminal.newEncoder().canEncode("✓✗");
    }

    /** Prints a completed setup step. */
    void step(String text) {
        out.println("  " + mark(Verdict.HELD) + " " + text);
    }

    void heading(String text) {
        out.println();
        out.println(text);
    }

    /** Prints a hint, unless {@code text} is empty. */
    void hint(String text) {
        if (!text.isEmpty()) {
            out.println("  (" + text + ")");
        }
    }

    /** Prints a command line, prefixed with a shell prompt that names the host. */
    void command(String host, String text) {
        out.println("  " + host + "$ " + text);
    }

    void add(Result result) {
        add(result, List.of(result));
    }

    /**
     * Records a group of results, and prints a single summary line for the group.
     *
     * @param summary the summary for the terminal
     * @param each the individual results for the JSON report
     */
    void add(Result summary, List<Result> each) {
        shown.add(summary);
        results.addAll(each);
        out.println("  " + mark(summary.verdict()) + " " + summary.from() + " -> " + summary.to() + "  "
                + summary.check() + ": " + summary.seen());
    }

    boolean held() {
        return results.stream().noneMatch(result -> result.verdict() == Verdict.FAILED);
    }

    private String mark(Verdict verdict) {
        return switch (verdict) {
            case HELD -> useCheckMarks ? "✓" : "ok  ";
            case FAILED -> useCheckMarks ? "✗" : "FAIL";
            case SKIPPED -> useCheckMarks ? "-" : "skip";
        };
    }

    /**
     * Prints the table and the overall verdict, and writes the JSON file if one was requested.
     *
     * @param start the value of {@link System#nanoTime} when the demo started
     */
    void conclude(long start, Demo.Options options) throws IOException {
        table();
        heading(verdict() + ", " + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s.");
        if (options.json().isPresent()) {
            write(options.json().get(), options.version());
        }
    }

    /** Sums up the results. Only a run that has skipped nothing has passed. */
    String verdict() {
        List<String> skipped = skipped();
        if (skipped.isEmpty()) {
            return held() ? "All checks passed" : "SOME CHECKS FAILED";
        }
        return (held() ? "No check failed, but " : "SOME CHECKS FAILED, and ") + skipped.size()
                + (skipped.size() == 1 ? " was" : " were") + " SKIPPED (" + String.join("; ", skipped) + ")";
    }

    private List<String> skipped() {
        return results.stream()
                .filter(result -> result.verdict() == Verdict.SKIPPED)
                .map(Result::check)
                .toList();
    }

    void table() {
        List<Function<Result, String>> columns = List.of(
                result -> mark(result.verdict()),
                Result::check,
                Result::from,
                Result::to,
                Result::program,
                Result::seen);
        List<String> titles = List.of("", "CHECK", "FROM", "TO", "PROGRAM", "RESULT");
        var widths = new int[columns.size()];
        for (int i = 0; i < widths.length; i++) {
            var column = columns.get(i);
            widths[i] = Math.max(
                    titles.get(i).length(),
                    shown.stream()
                            .mapToInt(result -> column.apply(result).length())
                            .max()
                            .orElse(0));
        }
        heading("Results");
        row(titles, widths);
        for (var result : shown) {
            row(columns.stream().map(column -> column.apply(result)).toList(), widths);
        }
    }

    private void row(List<String> cells, int[] widths) {
        var line = new StringBuilder(" ");
        for (int i = 0; i < widths.length; i++) {
            line.append(' ')
                    .append(cells.get(i))
                    .repeat(" ", widths[i] - cells.get(i).length() + 1);
        }
        out.println(line.toString().stripTrailing());
    }

    void write(Path file, String version) throws IOException {
        var mapper =
                JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();
        Files.writeString(
                file,
                mapper.writeValueAsString(new File(
                                held(),
                                skipped().size(),
                                version,
                                System.getProperty("java.runtime.version", ""),
                                System.getProperty("os.version", ""),
                                results))
                        + "\n");
    }
}
