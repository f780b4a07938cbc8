package io.dunlin.node.syntax;

import io.dunlin.common.text.Excerpt;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;

/** Validates the keys and values that an endpoint announces. Its announcement should fit in one gossip packet. */
public enum EndpointPairs {
    LABELS("label", "labels"),
    METADATA("metadata", "metadata entries");

    private static final int MAX_PAIRS = 16;
    private static final int MAX_TOTAL_BYTES = 512;
    private static final int MAX_VALUE_BYTES = 255;
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]{0,127}");
    private static final Pattern VALUE = Pattern.compile("[^\\p{Cc}\\p{Cs}]*");

    private final String singular;
    private final String plural;

    EndpointPairs(String singular, String plural) {
        this.singular = singular;
        this.plural = plural;
    }

    /** Returns an immutable copy of the pairs, or throws IllegalArgumentException if they are invalid. */
    public Map<String, String> checked(Map<String, String> pairs) {
        Map<String, String> copy = Map.copyOf(pairs);
        if (copy.size() > MAX_PAIRS) {
            throw new IllegalArgumentException(
                    copy.size() + " " + plural + " on an endpoint: expected at most " + MAX_PAIRS + "; remove some");
        }
        int total = 0;
        for (Map.Entry<String, String> pair : copy.entrySet()) {
            total += checkedSize(pair.getKey(), pair.getValue());
        }
        if (total > MAX_TOTAL_BYTES) {
            throw new IllegalArgumentException("the keys and values of an endpoint's " + plural + " have " + total
                    + " bytes: expected at most " + MAX_TOTAL_BYTES + "; shorten or remove some");
        }
        return copy;
    }

    private int checkedSize(String key, String value) {
        if (!KEY.matcher(key).matches()) {
            throw new IllegalArgumentException(
                    "invalid " + singular + " key \"" + Excerpt.of(key)
                            + "\": expected 1 to 128 letters, digits, dots, slashes, underscores or hyphens, starting with a letter or digit");
        }
        int size = value.getBytes(StandardCharsets.UTF_8).length;
        if (size > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("the value of " + singular + " \"" + Excerpt.of(key) + "\" has " + size
                    + " bytes: expected at most " + MAX_VALUE_BYTES);
        }
        if (!VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException("the value of " + singular + " \"" + Excerpt.of(key)
                    + "\" is not printable: expected text without control characters");
        }
        return key.length() + size;
    }
}
