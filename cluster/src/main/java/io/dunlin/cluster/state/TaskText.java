package io.dunlin.cluster.state;

import java.util.List;

/**
 * The text that says what a task runs. Managers read only the line that names its secrets; a task without secrets has no such line. A node of a version without secrets cannot read a text
 * that has the line, so it never runs a task without them.
 *
 * @param secrets their names, which have no white space
 * @param forNodes the rest
 */
public record TaskText(List<String> secrets, String forNodes) {
    private static final String HEAD = "secrets ";

    public TaskText {
        secrets = List.copyOf(secrets);
    }

    /** Reads what {@link #text} gave. */
    public static TaskText of(String text) {
        int end = hasSecrets(text) ? text.indexOf('\n') : -1;
        return end < 0
                ? new TaskText(List.of(), text)
                : new TaskText(List.of(text.substring(HEAD.length(), end).split(" ")), text.substring(end + 1));
    }

    public static boolean hasSecrets(String text) {
        return text.startsWith(HEAD);
    }

    public String text() {
        return secrets.isEmpty() ? forNodes : HEAD + String.join(" ", secrets) + "\n" + forNodes;
    }
}
