package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Binds node IDs to public keys, so that an attacker who holds a former root CA key cannot impersonate a node with a
 * forged certificate. Keys are identified by their digests.
 *
 * <p>A node's ID is the digest of the key that it joined with, so most nodes need no explicit binding. Versions before
 * state format level 6 generated a new key for each certificate, and those keys are recorded here. Immutable.
 */
public final class NodeKeys {
    public static final NodeKeys NONE = new NodeKeys(false, new TreeMap<>());

    /**
     * The maximum number of recorded keys per node. A node may have separate worker and manager keys, plus keys from
     * certificate renewals whose response was lost.
     */
    private static final int MAX_PER_NODE = 4;

    private final boolean isEnforced;
    private final SortedMap<String, List<String>> byNode;

    private NodeKeys(boolean isEnforced, SortedMap<String, List<String>> byNode) {
        this.isEnforced = isEnforced;
        this.byNode = byNode;
    }

    /**
     * Returns whether managers reject unknown node keys. Enforcement starts with the first root CA rotation at format
     * level 6 or later.
     */
    public boolean isEnforced() {
        return isEnforced;
    }

    /** Returns whether the key is known to belong to the node. */
    public boolean owns(String node, String key) {
        return node.equals(key) || isRecorded(node, key);
    }

    public boolean isRecorded(String node, String key) {
        return byNode.getOrDefault(node, List.of()).contains(key);
    }

    /**
     * Returns whether a log entry may bind keys to a node that has presented this one. Stored logs have entries that
     * trusted an old node's first key, and must replay to the same state. Managers authenticate by {@link #owns} alone.
     */
    boolean accepts(NodeEntry node, String key) {
        return !isEnforced
                || owns(node.id(), key)
                || node.level() < ClusterState.NODE_KEYS_LEVEL && !byNode.containsKey(node.id());
    }

    public int size() {
        return byNode.values().stream().mapToInt(List::size).sum();
    }

    NodeKeys enforced() {
        return new NodeKeys(true, byNode);
    }

    NodeKeys with(Command.BindKey bind) {
        var keys = new ArrayList<>(byNode.getOrDefault(bind.node(), List.of()));
        for (String key : List.of(bind.presented(), bind.key())) {
            keys.remove(key);
            keys.add(key);
        }
        var next = new TreeMap<>(byNode);
        next.put(bind.node(), List.copyOf(keys.subList(Math.max(0, keys.size() - MAX_PER_NODE), keys.size())));
        return new NodeKeys(isEnforced, next);
    }

    NodeKeys without(String node) {
        var next = new TreeMap<>(byNode);
        next.remove(node);
        return new NodeKeys(isEnforced, next);
    }

    void write(ByteWriter out) {
        out.bool(isEnforced)
                .list(
                        byNode.entrySet(),
                        (each, node) -> each.string(node.getKey()).list(node.getValue(), ByteWriter::string));
    }

    static NodeKeys read(ByteReader in) {
        boolean isEnforced = in.bool();
        var byNode = new TreeMap<String, List<String>>();
        in.list(each -> Map.entry(each.string(), each.list(ByteReader::string)))
                .forEach(node -> byNode.put(node.getKey(), node.getValue()));
        return new NodeKeys(isEnforced, byNode);
    }
}
