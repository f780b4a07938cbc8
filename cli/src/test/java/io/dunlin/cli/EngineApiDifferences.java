package io.dunlin.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the output of Docker and Dunlin, given a list of accepted differences. The format of that list is described
 * at the top of {@code differences.txt}.
 */
final class EngineApiDifferences {
    /** A line of the list, in which {@code *} matches any text. It remembers whether it was needed. */
    private static final class Glob {
        private final String text;
        private final Pattern pattern;
        private boolean isUsed;

        Glob(String text) {
            this.text = text;
            this.pattern = Pattern.compile(
                    Arrays.stream(text.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*")));
        }

        boolean matches(String line) {
            return pattern.matcher(line).matches();
        }
    }

    private record Accepted(String reason, List<Glob> commands, List<Glob> lines) {
        boolean covers(String command, String line) {
            for (Glob commandGlob : commands) {
                for (Glob lineGlob : lines) {
                    if (commandGlob.matches("$ " + command) && lineGlob.matches(line)) {
                        commandGlob.isUsed = true;
                        lineGlob.isUsed = true;
                        return true;
                    }
                }
            }
            return false;
        }
    }

    private final List<Accepted> accepted = new ArrayList<>();
    private final List<String> unexpected = new ArrayList<>();

    /**
     * Parses the list of accepted differences.
     *
     * @param client the name of the CLI; lines that are marked for another one are ignored
     */
    EngineApiDifferences(String list, String client) {
        for (String paragraph : list.split("\n\n+", -1)) {
            List<String> lines = paragraph
                    .lines()
                    .map(line -> line.replaceFirst("^\\[" + client + "] ", ""))
                    .filter(line -> !line.startsWith("["))
                    .toList();
            List<Glob> globs = globs(lines, "[-+] .*");
            if (!globs.isEmpty()) {
                if (!lines.getFirst().startsWith("# ")) {
                    throw new IllegalArgumentException("expected a reason before " + lines.getFirst());
                }
                accepted.add(new Accepted(lines.getFirst(), globs(lines, "\\$ .*"), globs));
            }
        }
    }

    private static List<Glob> globs(List<String> lines, String kind) {
        return lines.stream().filter(line -> line.matches(kind)).map(Glob::new).toList();
    }

    /** Compares the lines that a command printed. Their order is ignored, because the CLI iterates over Go maps. */
    void compare(String command, List<String> docker, List<String> dunlin) {
        List<String> lines = Stream.concat(surplus("- ", docker, dunlin), surplus("+ ", dunlin, docker))
                .filter(line -> accepted.stream().noneMatch(difference -> difference.covers(command, line)))
                .toList();
        if (!lines.isEmpty()) {
            unexpected.add("$ " + command + "\n" + String.join("\n", lines));
        }
    }

    private static Stream<String> surplus(String sign, List<String> lines, List<String> others) {
        var rest = new ArrayList<>(lines);
        others.forEach(rest::remove);
        return rest.stream().map(line -> sign + line);
    }

    /** Returns the differences that are not accepted, and the accepted ones that did not occur. */
    List<String> findings() {
        var findings = new ArrayList<>(unexpected);
        for (Accepted difference : accepted) {
            Stream.concat(difference.commands().stream(), difference.lines().stream())
                    .filter(glob -> !glob.isUsed)
                    .forEach(glob -> findings.add("accepted, but did not occur: " + glob.text));
        }
        return findings;
    }
}
