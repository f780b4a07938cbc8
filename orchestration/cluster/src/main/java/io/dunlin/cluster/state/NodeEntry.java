package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node in the cluster state. Its address is not included, because addresses change and gossip distributes them.
 *
 * @param id the node's ID, which is never reused
 * @param name the node's name, which is unique among the current nodes
 * @param raftId a manager's Raft ID, which is new for every promotion; 0 for a worker
 * @param level the highest {@linkplain ClusterState#level() format level} that the node's version supports
 * @param sinceMillis when the node joined, in milliseconds since the epoch
 */
public record NodeEntry(
        String id,
        String name,
        Role role,
        int raftId,
        Availability availability,
        int level,
        SortedMap<String, String> labels,
        long sinceMillis) {
    /** The maximum length of a node name, the same as for a DNS label (RFC 1035 section 2.3.4). */
    public static final int MAX_NAME_LENGTH = 63;

    public NodeEntry {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    /** Returns an active node without labels. */
    public static NodeEntry of(String id, String name, Role role, int level, long sinceMillis) {
        return new NodeEntry(id, name, role, 0, Availability.ACTIVE, level, new TreeMap<>(), sinceMillis);
    }

    NodeEntry manager(int other) {
        return new NodeEntry(id, name, Role.MANAGER, other, availability, level, labels, sinceMillis);
    }

    NodeEntry worker() {
        return new NodeEntry(id, name, Role.WORKER, 0, availability, level, labels, sinceMillis);
    }

    NodeEntry name(String other) {
        return new NodeEntry(id, other, role, raftId, availability, level, labels, sinceMillis);
    }

    NodeEntry level(int other) {
        return new NodeEntry(id, name, role, raftId, availability, other, labels, sinceMillis);
    }

    public NodeEntry settings(Availability other, SortedMap<String, String> otherLabels) {
        return new NodeEntry(id, name, role, raftId, other, level, otherLabels, sinceMillis);
    }

    /** Returns the name of the endpoint through which the node forwards published ports, which is one DNS label. */
    public String ingressEndpoint() {
        String full = ClusterState.INGRESS_PREFIX + name;
        return full.substring(0, Math.min(full.length(), MAX_NAME_LENGTH));
    }

    /** Returns whether the node has the same role, availability and labels as another entry. */
    boolean hasSettingsOf(NodeEntry other) {
        return role == other.role && availability == other.availability && labels.equals(other.labels);
    }

    /** Returns the name and the ID, for use in messages. */
    String describe() {
        return "\"" + name + "\" (" + id + ")";
    }

    void write(ByteWriter out) {
        out.string(id)
                .string(name)
                .constant(role)
                .int32(raftId)
                .constant(availability)
                .int32(level)
                .stringMap(labels)
                .int64(sinceMillis);
    }

    static NodeEntry read(ByteReader in) {
        return new NodeEntry(
                in.string(),
                in.string(),
                in.constant(Role.class),
                in.int32(),
                in.constant(Availability.class),
                in.int32(),
                in.stringMap(),
                in.int64());
    }
}
