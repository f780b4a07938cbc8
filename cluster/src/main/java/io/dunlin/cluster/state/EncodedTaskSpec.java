package io.dunlin.cluster.state;

import java.util.List;

/**
 * The encoded specification of a task. Managers parse only the first line, which names the task's secrets and is absent
 * if there are none. A node whose version does not support secrets cannot parse that line, so it never runs a task
 * without its secrets.
 *
 * @param secrets the names of the secrets, which contain no white space
 * @param forNodes the rest of the specification, which only nodes parse
 */
public record EncodedTaskSpec(List<String> secrets, String forNodes) {
    private static final String SECRETS_PREFIX = "secrets ";

    public EncodedTaskSpec {
        secrets = List.copyOf(secrets);
    }

    /** Parses the string representation returned by {@link #text}. */
    public static EncodedTaskSpec of(String text) {
        int end = hasSecrets(text) ? text.indexOf('\n') : -1;
        return end < 0
                ? new EncodedTaskSpec(List.of(), text)
                : new EncodedTaskSpec(
                        List.of(text.substring(SECRETS_PREFIX.length(), end).split(" ")), text.substring(end + 1));
    }

    public static boolean hasSecrets(String text) {
        return text.startsWith(SECRETS_PREFIX);
    }

    public String text() {
        return secrets.isEmpty() ? forNodes : SECRETS_PREFIX + String.join(" ", secrets) + "\n" + forNodes;
    }
}
