package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.NodeEntry;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A placement constraint in Docker's syntax, such as {@code node.role==worker} or {@code node.labels.zone != a}. Only
 * label names are case-sensitive.
 *
 * @param key the node attribute to compare
 * @param isEqual true for {@code ==}, false for {@code !=}
 */
public record Constraint(String key, boolean isEqual, String value) {
    private static final String LABELS = "node.labels.";
    private static final Pattern PATTERN = Pattern.compile("\\s*([^\\s=!]+)\\s*(==|!=)\\s*(.*?)\\s*");
    private static final String KEYS = "expected node.id, node.hostname, node.role or node.labels.NAME";

    /**
     * Parses a placement constraint.
     *
     * @throws IllegalArgumentException if the string is not a valid constraint; the message gives the syntax
     */
    public static Constraint parse(String text) {
        Matcher matcher = PATTERN.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("invalid constraint \"" + text + "\": " + KEYS
                    + ", with == or != and a value (like node.role==worker)");
        }
        return new Constraint(parseKey(matcher.group(1)), matcher.group(2).equals("=="), matcher.group(3));
    }

    /**
     * Parses the name of a node attribute.
     *
     * @throws IllegalArgumentException if there is no such attribute; the message lists the valid ones
     */
    public static String parseKey(String text) {
        String lowerCase = text.toLowerCase(Locale.ROOT);
        if (lowerCase.startsWith(LABELS) && text.length() > LABELS.length()) {
            return LABELS + text.substring(LABELS.length());
        }
        if (!lowerCase.equals("node.id") && !lowerCase.equals("node.hostname") && !lowerCase.equals("node.role")) {
            throw new IllegalArgumentException("\"" + text + "\" is not a node attribute: " + KEYS);
        }
        return lowerCase;
    }

    /** Returns whether an attribute is known only from the description that nodes report since format level 7. */
    static boolean needsDescription(String key) {
        return key.startsWith("node.platform.") || key.startsWith("engine.labels.");
    }

    /** Returns the value of a node attribute, such as {@code node.labels.zone}; empty if it is not set. */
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
