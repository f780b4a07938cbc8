package io.dunlin.compatibility.typed;

import io.dunlin.compatibility.UserDocs;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lists with which {@link TypedTest} compares the program.
 *
 * @param promised the lines of {@code baseline/typed.txt}, which the program must still produce
 * @param script the command lines and requests of {@code typed.txt}, which the test runs
 */
record TypedLists(List<String> promised, List<String> script) {
    /** A line that the test cannot derive from the program, because it has arguments. */
    private static final Pattern SCRIPTED = Pattern.compile("exit \\d+ overlay-node .*|request \\{.*");

    /** A line whose subject is the flag, key or field at its end, before any value. */
    private static final Pattern ENDS_IN_NAME = Pattern.compile(
            "(?:command|agent|node\\.yaml|request field|answer|prints|event|pod) .*?([\\w-]+)(?:[ =]VALUE|\\.\\.\\.|\\[]|: .*| \\d+)*");

    /** A line about a manifest, whose subject is its first word with punctuation. */
    private static final Pattern MANIFEST = Pattern.compile("(?:helm|kustomize) .*?(\\w+(?:[-_./]\\w+)+).*");

    /** Returns whether the docs show the name that a line is about. A line without such a name is always promised. */
    static boolean isDocumented(String line, UserDocs docs) {
        // The docs derive the agent's variables from its options by a rule.
        if (line.contains(CommandLines.NEEDS) || line.contains(" argument ") || line.startsWith("agent variable ")) {
            return true;
        }
        Matcher name = ENDS_IN_NAME.matcher(line);
        if (name.matches()) {
            return docs.hasName(name.group(1));
        }
        name = MANIFEST.matcher(line);
        return !name.matches() || line.startsWith("helm value ") || docs.hasName(name.group(1));
    }

    /**
     * Returns one line for each broken promise, and for each difference between the program and the script.
     *
     * @param current the lines that the current program produces
     */
    List<String> changes(Set<String> current) {
        var changes = new ArrayList<String>();
        for (String line : promised) {
            // Making an argument optional, or a flag repeatable, is compatible.
            if (!current.contains(line) && !current.contains(line + "...") && !line.contains(CommandLines.NEEDS)) {
                changes.add("gone: " + line);
            }
        }
        for (String line : script) {
            if (!current.contains(line)) {
                changes.add("has another result now, correct it in typed.txt: " + line);
            }
        }
        for (String line : new TreeSet<>(current)) {
            int needs = line.indexOf(CommandLines.NEEDS);
            if (needs > 0 && !promised.contains(line) && promised.contains(line.substring(0, needs))) {
                changes.add("was optional and is now required: " + line);
            } else if (SCRIPTED.matcher(line).matches() && !script.contains(line)) {
                changes.add("new, add it to typed.txt: " + line);
            }
        }
        return changes;
    }
}
