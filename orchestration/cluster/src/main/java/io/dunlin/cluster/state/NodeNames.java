package io.dunlin.cluster.state;

import java.util.Collection;
import java.util.Comparator;
import java.util.Map;

/**
 * Derives the names by which users know the nodes. A node whose name is taken when it joins gets a suffix, and keeps
 * that {@linkplain NodeEntry#name() unique name} for good, because gossip identifies it by that name. Once the other
 * node has been removed, as after a host is reinstalled, the node is shown and found under the name that it asked for.
 */
public final class NodeNames {
    /** The length of the suffix that makes a duplicate name unique. The suffix is the start of the node ID. */
    private static final int SUFFIX_LENGTH = 6;

    private final Collection<NodeEntry> nodes;
    private final Map<String, NodeCapacity> capacities;

    NodeNames(Collection<NodeEntry> nodes, Map<String, NodeCapacity> capacities) {
        this.nodes = nodes;
        this.capacities = capacities;
    }

    /**
     * Returns the name to show for a node, which is unique in the swarm. If several nodes asked for a name that has
     * become free, the one that joined first gets it.
     */
    public String displayName(NodeEntry node) {
        String requested = requestedName(node);
        if (requested.equals(node.name())
                || nodes.stream().anyMatch(other -> other.name().equalsIgnoreCase(requested))) {
            return node.name();
        }
        boolean isFirst = nodes.stream()
                .filter(other -> requestedName(other).equalsIgnoreCase(requested))
                .min(Comparator.comparingLong(NodeEntry::sinceMillis).thenComparing(NodeEntry::id))
                .filter(first -> first.id().equals(node.id()))
                .isPresent();
        return isFirst ? requested : node.name();
    }

    /** Returns whether a name is the node's unique name or its display name, ignoring case. */
    public boolean isNamed(NodeEntry node, String name) {
        return node.name().equalsIgnoreCase(name)
                || requestedName(node).equalsIgnoreCase(name)
                        && displayName(node).equalsIgnoreCase(name);
    }

    /** Returns the host name that a node has reported, or its display name if it has reported none. */
    public String hostname(NodeEntry node) {
        String reported = reportedHostname(node);
        return reported.isEmpty() ? displayName(node) : reported;
    }

    /**
     * Returns whether a node matches the constraint {@code node.hostname==name}. Stored constraints may have the
     * node's name, so that always matches. Its host's name matches too, unless the node was given a different name
     * and another node has this one: a constraint that selected one of several nodes on a host still does.
     */
    public boolean matchesHostname(NodeEntry node, String name) {
        if (isNamed(node, name)) {
            return true;
        }
        return !name.isEmpty()
                && reportedHostname(node).equalsIgnoreCase(name)
                && (requestedName(node).equalsIgnoreCase(name) || !isTaken(name));
    }

    /** Returns the unique name for a joining node, which must not take a name under which another node is shown. */
    public String nameFor(String id, String requested) {
        return isTaken(requested) ? withSuffix(id, requested) : requested;
    }

    private boolean isTaken(String name) {
        return nodes.stream().anyMatch(other -> isNamed(other, name));
    }

    private String reportedHostname(NodeEntry node) {
        NodeCapacity capacity = capacities.get(node.id());
        return capacity == null ? "" : capacity.description().hostname();
    }

    static String withSuffix(String id, String name) {
        int maxLength = NodeEntry.MAX_NAME_LENGTH - SUFFIX_LENGTH - 1;
        return name.substring(0, Math.min(name.length(), maxLength)) + suffix(id);
    }

    private static String requestedName(NodeEntry node) {
        String suffix = suffix(node.id());
        // A name of the maximum length may have been truncated, so the requested name is not known.
        boolean hasSuffix = node.id().length() > SUFFIX_LENGTH
                && node.name().length() < NodeEntry.MAX_NAME_LENGTH
                && node.name().endsWith(suffix);
        return hasSuffix ? node.name().substring(0, node.name().length() - suffix.length()) : node.name();
    }

    private static String suffix(String id) {
        return "-" + id.substring(0, Math.min(id.length(), SUFFIX_LENGTH));
    }
}
