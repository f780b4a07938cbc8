package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node in the cluster state. Its address is not included, because addresses change and gossip distributes them.
 *
 * @param id the node's id, which is never reused
 * @param name the node's name, which is unique among the current nodes
 * @param seat a manager's Raft ID, which is new for every promotion; 0 for a worker
 * @param level the highest {@linkplain ClusterState#level() format level} that the node's version supports
 * @param sinceMillis when the node joined, in milliseconds since the epoch
 */
public record NodeEntry(
        String id,
        String name,
        Role role,
        int seat,
        Availability availability,
        int level,
        SortedMap<String, String> labels,
        long sinceMillis) {
    /** The maximum length of a node name, which is that of a DNS label (RFC 1035 section 2.3.4). */
    public static final int MOST_OF_NAME = 63;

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
        return new NodeEntry(id, other, role, seat, availability, level, labels, sinceMillis);
    }

    NodeEntry level(int other) {
        return new NodeEntry(id, name, role, seat, availability, other, labels, sinceMillis);
    }

    NodeEntry settings(Availability other, SortedMap<String, String> otherLabels) {
        return new NodeEntry(id, name, role, seat, other, level, otherLabels, sinceMillis);
    }

    /** Returns the name and the id, for use in messages. */
    String text() {
        return "\"" + name + "\" (" + id + ")";
    }

    void write(ByteWriter out) {
        out.text(id)
                .text(name)
                .constant(role)
                .small(seat)
                .constant(availability)
                .small(level)
                .texts(labels)
                .number(sinceMillis);
    }

    static NodeEntry read(ByteReader in) {
        return new NodeEntry(
                in.text(),
                in.text(),
                in.constant(Role.class),
                in.small(),
                in.constant(Availability.class),
                in.small(),
                in.texts(),
                in.number());
    }
}
