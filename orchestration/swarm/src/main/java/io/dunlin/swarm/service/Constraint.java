package io.dunlin.swarm.service;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeDescription;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.common.text.Excerpt;
import java.util.List;
import java.util.Locale;
import java.util.Set;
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
    private static final String ENGINE_LABELS = "engine.labels.";
    private static final String OS = "node.platform.os";
    private static final String ARCHITECTURE = "node.platform.arch";
    private static final Set<String> ATTRIBUTES = Set.of("node.id", "node.hostname", "node.role", OS, ARCHITECTURE);
    private static final Pattern PATTERN = Pattern.compile("\\s*([^\\s=!]+)\\s*(==|!=)\\s*(.*?)\\s*");
    private static final String KEYS =
            "expected node.id, node.hostname, node.role, node.platform.os, node.platform.arch, node.labels.NAME or engine.labels.NAME";

    /**
     * Parses a placement constraint.
     *
     * @throws IllegalArgumentException if the string is not a valid constraint; the message gives the syntax
     */
    public static Constraint parse(String text) {
        Matcher matcher = PATTERN.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("invalid constraint \"" + Excerpt.of(text) + "\": " + KEYS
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
        for (String prefix : List.of(LABELS, ENGINE_LABELS)) {
            if (lowerCase.startsWith(prefix) && text.length() > prefix.length()) {
                return prefix + text.substring(prefix.length());
            }
        }
        if (!ATTRIBUTES.contains(lowerCase)) {
            throw new IllegalArgumentException("\"" + Excerpt.of(text) + "\" is not a node attribute: " + KEYS);
        }
        return lowerCase;
    }

    /** Returns whether an attribute is known only from the description that nodes report since format level 7. */
    public static boolean needsDescription(String key) {
        return key.equals(OS) || key.equals(ARCHITECTURE) || key.startsWith(ENGINE_LABELS);
    }

    /** Returns the value of a node attribute, such as {@code node.labels.zone}; empty if it is not set. */
    public static String valueOf(ClusterState state, NodeEntry node, String key) {
        NodeDescription description = state.description(node.id());
        return switch (key) {
            case "node.id" -> node.id();
            case "node.hostname" -> state.nodeNames().hostname(node);
            case "node.role" -> node.role().name();
            case OS -> description.os();
            case ARCHITECTURE -> architecture(description.architecture());
            default ->
                key.startsWith(LABELS)
                        ? node.labels().getOrDefault(key.substring(LABELS.length()), "")
                        : description.engineLabels().getOrDefault(key.substring(ENGINE_LABELS.length()), "");
        };
    }

    /** Returns the kernel's name for an architecture, which Go and image manifests name differently. */
    private static String architecture(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "amd64" -> "x86_64";
            case "arm64" -> "aarch64";
            default -> name;
        };
    }

    /**
     * Returns whether a node satisfies this constraint. {@code node.hostname} matches the node's name as well as its
     * host's, because stored constraints may refer to the former.
     */
    public boolean allows(ClusterState state, NodeEntry node) {
        String expected = key.equals(ARCHITECTURE) ? architecture(value) : value;
        boolean matches = key.equals("node.hostname")
                ? state.nodeNames().matchesHostname(node, value)
                : valueOf(state, node, key).equalsIgnoreCase(expected);
        return matches == isEqual;
    }

    @Override
    public String toString() {
        return key + (isEqual ? "==" : "!=") + value;
    }
}
