package io.dunlin.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The deliberate incompatible changes listed in {@code accepted.txt}, one per line, with the reason after " # ". A line
 * must match a reported change exactly, and a line that matches nothing is itself reported.
 */
public final class Accepted {
    private static final String REASON = " # ";

    private final List<String> lines;

    private Accepted(List<String> lines) {
        this.lines = lines;
    }

    public static Accepted read() throws IOException {
        return of(Files.readAllLines(Path.of("accepted.txt")));
    }

    static Accepted of(List<String> lines) {
        return new Accepted(lines.stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList());
    }

    /**
     * Returns the changes that are not accepted, and an error for each invalid or unused line.
     *
     * @param subject the prefix that is added to every change, and that selects the lines to consider
     */
    public List<String> without(String subject, List<String> changes) {
        var left = new ArrayList<String>();
        changes.forEach(change -> left.add(subject + " " + change));
        for (String line : lines) {
            if (line.startsWith(subject + " ")) {
                int reason = line.indexOf(REASON);
                if (reason < 0 || line.substring(reason + REASON.length()).isBlank()) {
                    left.add("accepted.txt gives no reason: " + line);
                } else if (!left.remove(line.substring(0, reason))) {
                    left.add("accepted.txt has a line that matches nothing: " + line);
                }
            }
        }
        return left;
    }
}
