package io.dunlin.swarm.manage;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Checks strings for forbidden characters before they are stored in the cluster state. Error messages give the
 * offending character and its position, but never echo the string.
 */
final class TextRules {
    /** The maximum total length of the labels of one object, in characters. */
    private static final int MAX_LABELS = 64 << 10;

    private TextRules() {}

    /** Returns an error message if a name, path or label contains a control character. */
    static Optional<String> singleLine(String what, String text) {
        return find(what, text, c -> Character.isISOControl(c) || c == 0x2028 || c == 0x2029);
    }

    /**
     * Validates a program argument or an environment variable value, which may contain any character that execve(2) can
     * pass.
     */
    static Optional<String> argument(String what, String text) {
        return find(what, text, c -> c == 0);
    }

    private static Optional<String> find(String what, String text, IntPredicate isForbidden) {
        for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
            int c = text.codePointAt(i);
            // UTF-8 cannot encode an unpaired surrogate, so the string stored in the Raft log would differ from the
            // validated string.
            boolean isUnpaired = Character.getType(c) == Character.SURROGATE;
            if (isUnpaired || isForbidden.test(c)) {
                String kind = isUnpaired
                        ? "an unpaired surrogate"
                        : c == '\n' || c == '\r' ? "a line break" : "a control character";
                return Optional.of(String.format(
                        Locale.ROOT, "%s contains %s (U+%04X) at position %d: remove it", what, kind, c, i + 1));
            }
        }
        return Optional.empty();
    }

    /**
     * Validates only new and changed labels, so that an invalid label accepted by an earlier release does not block
     * changes to other labels.
     */
    static Optional<String> labels(Map<String, String> before, Map<String, String> after) {
        if (size(after) > Math.max(MAX_LABELS, size(before))) {
            return Optional.of("the labels have " + size(after) + " characters in total: the maximum is " + MAX_LABELS);
        }
        return after.entrySet().stream()
                .filter(label -> !label.getValue().equals(before.get(label.getKey())))
                .flatMap(label -> label(label.getKey(), label.getValue()).stream())
                .findFirst();
    }

    private static Optional<String> label(String key, String value) {
        if (key.isBlank()) {
            return Optional.of("a label has no key: expected KEY=VALUE");
        }
        return singleLine("a label key", key).or(() -> singleLine("the value of label " + key, value));
    }

    private static long size(Map<String, String> labels) {
        return labels.entrySet().stream()
                .mapToLong(label ->
                        (long) label.getKey().length() + label.getValue().length())
                .sum();
    }
}
