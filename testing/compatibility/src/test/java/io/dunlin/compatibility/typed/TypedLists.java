package io.dunlin.compatibility.typed;

import io.dunlin.compatibility.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The {@code typed.txt} lists. Each release's list has the lines that it introduced, and the module's own list has the
 * unreleased ones.
 *
 * @param released the lines of all releases, none of which may ever be removed
 * @param unreleased the lines added since the last release
 */
record TypedLists(List<String> released, List<String> unreleased) {
    static final String FILE = "typed.txt";

    static TypedLists read() throws IOException {
        var released = new ArrayList<String>();
        for (Release release : Release.all()) {
            released.addAll(lines(release.folder().resolve(FILE)));
        }
        return new TypedLists(released, lines(Path.of(FILE)));
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    List<String> all() {
        var all = new ArrayList<>(released);
        all.addAll(unreleased);
        return all;
    }

    /**
     * Returns one line for each difference between the program and the lists.
     *
     * @param current the lines that the current program produces
     */
    List<String> changes(Set<String> current) {
        var changes = new ArrayList<String>();
        for (String line : released) {
            // Making an argument optional, or a flag repeatable, is compatible.
            if (!current.contains(line) && !current.contains(line + "...") && !line.contains(CommandLines.NEEDS)) {
                changes.add("gone: " + line);
            }
        }
        for (String line : unreleased) {
            if (!current.contains(line)) {
                changes.add("neither released nor in the current program, remove it from typed.txt: " + line);
            }
        }
        var known = new HashSet<>(all());
        for (String line : new TreeSet<>(current)) {
            int needs = line.indexOf(CommandLines.NEEDS);
            if (!known.contains(line)) {
                changes.add(
                        needs > 0 && released.contains(line.substring(0, needs))
                                ? "was optional and is now required: " + line
                                : "new, add it to typed.txt: " + line);
            }
        }
        return changes;
    }
}
