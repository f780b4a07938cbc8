package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.NodeEntry;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A condition on nodes, as Docker's users write it: {@code node.role==worker}, {@code node.labels.zone != a}. Letter case makes no difference but in the names of labels.
 *
 * @param key what is looked at
 * @param isEqual whether it has to be the value, or must not
 */
public record Constraint(String key, boolean isEqual, String value) {
    private static final String LABELS = "node.labels.";
    private static final Pattern FORM = Pattern.compile("\\s*([^\\s=!]+)\\s*(==|!=)\\s*(.*?)\\s*");
    private static final String KEYS = "allowed are node.id, node.hostname, node.role and node.labels.NAME";

    /**
     * Reads a condition.
     *
     * @throws IllegalArgumentException it is none; the message says what is
     */
    public static Constraint parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "constraint \"" + text + "\": " + KEYS + ", with == or != and a value (like node.role==worker)");
        }
        return new Constraint(parseKey(matcher.group(1)), matcher.group(2).equals("=="), matcher.group(3));
    }

    /**
     * Reads the name of something that nodes have.
     *
     * @throws IllegalArgumentException they have nothing of that name; the message says what they have
     */
    public static String parseKey(String text) {
        String small = text.toLowerCase(Locale.ROOT);
        if (small.startsWith(LABELS) && text.length() > LABELS.length()) {
            return LABELS + text.substring(LABELS.length());
        }
        if (!small.equals("node.id") && !small.equals("node.hostname") && !small.equals("node.role")) {
            throw new IllegalArgumentException("\"" + text + "\" is nothing that nodes have: " + KEYS);
        }
        return small;
    }

    /** Returns what a node has under a key, such as {@code node.labels.zone}; empty: nothing. */
    static String valueOf(NodeEntry node, String key) {
        return switch (key) {
            case "node.id" -> node.id();
            case "node.hostname" -> node.name();
            case "node.role" -> node.role().name();
            default -> node.labels().getOrDefault(key.substring(LABELS.length()), "");
        };
    }

    public boolean allows(NodeEntry node) {
        return valueOf(node, key).equalsIgnoreCase(value) == isEqual;
    }

    @Override
    public String toString() {
        return key + (isEqual ? "==" : "!=") + value;
    }
}
