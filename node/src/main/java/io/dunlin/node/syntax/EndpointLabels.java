package io.dunlin.node.syntax;

import io.dunlin.common.text.Excerpt;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;

/** Validates the labels of an endpoint. They are part of its announcement, which should fit in one gossip packet. */
public final class EndpointLabels {
    private static final int MAX_LABELS = 16;
    private static final int MAX_TOTAL_BYTES = 512;
    private static final int MAX_VALUE_BYTES = 255;
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]{0,127}");
    private static final Pattern VALUE = Pattern.compile("[^\\p{Cc}\\p{Cs}]*");

    private EndpointLabels() {}

    /** Returns an immutable copy of the labels, or throws IllegalArgumentException if they are invalid. */
    public static Map<String, String> checked(Map<String, String> labels) {
        Map<String, String> copy = Map.copyOf(labels);
        if (copy.size() > MAX_LABELS) {
            throw new IllegalArgumentException(
                    copy.size() + " labels on an endpoint: expected at most " + MAX_LABELS + "; remove some");
        }
        int total = copy.entrySet().stream()
                .mapToInt(label -> checkedSize(label.getKey(), label.getValue()))
                .sum();
        if (total > MAX_TOTAL_BYTES) {
            throw new IllegalArgumentException("the keys and values of an endpoint's labels have " + total
                    + " bytes: expected at most " + MAX_TOTAL_BYTES + "; shorten or remove some");
        }
        return copy;
    }

    private static int checkedSize(String key, String value) {
        if (!KEY.matcher(key).matches()) {
            throw new IllegalArgumentException(
                    "invalid label key \"" + Excerpt.of(key)
                            + "\": expected 1 to 128 letters, digits, dots, slashes, underscores or hyphens, starting with a letter or digit");
        }
        int size = value.getBytes(StandardCharsets.UTF_8).length;
        if (size > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("the value of label \"" + Excerpt.of(key) + "\" has " + size
                    + " bytes: expected at most " + MAX_VALUE_BYTES);
        }
        if (!VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException("the value of label \"" + Excerpt.of(key)
                    + "\" is not printable: expected text without control characters");
        }
        return key.length() + size;
    }
}
