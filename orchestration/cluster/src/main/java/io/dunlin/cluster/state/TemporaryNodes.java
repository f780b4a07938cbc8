package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Records which workers are temporary: they belong to one process, and depart when it ends. Stored from {@link
 * ClusterState#EXTENDED_LEVEL} on. Not thread-safe.
 *
 * <p>Temporary nodes come and go far more often than hosts, so a departure costs less than the removal of a node. Only
 * the latest departures are remembered, and they share one key rotation, which is due {@link #ROTATION_DELAY} after the
 * first of them. Rotating at each departure would replace the gossip key faster than the nodes can follow, and would
 * protect nothing: the node's user still has the join token. Rotating the token therefore rotates the keys too.
 */
public final class TemporaryNodes {
    public static final Duration ROTATION_DELAY = Duration.ofMinutes(10);

    /**
     * How many departed nodes are remembered, so that their certificates can be rejected. Older ones count as unknown
     * nodes, which receive no keys.
     */
    static final int MAX_DEPARTED = 1024;

    private static final long NEVER = Long.MAX_VALUE;

    private final SortedSet<String> ids = new TreeSet<>();

    /** The names of the departed nodes by ID, in order of departure. */
    private final SequencedMap<String, String> departed = new LinkedHashMap<>();

    private int rotations;
    private long rotationDueMillis = NEVER;

    /** Returns the IDs of the current temporary nodes. */
    public Set<String> ids() {
        return Collections.unmodifiableSet(ids);
    }

    public boolean contains(String id) {
        return ids.contains(id);
    }

    /** Returns whether the keys that departed nodes know should be rotated by now. */
    public boolean isRotationDue(InstantSource clock) {
        return isRotationPending() && rotationDueMillis <= clock.millis();
    }

    void add(String id) {
        ids.add(id);
    }

    /** Forgets a node that has been removed like any other. */
    void remove(String id) {
        ids.remove(id);
    }

    void depart(NodeEntry node, long nowMillis) {
        ids.remove(node.id());
        departed.put(node.id(), node.name());
        if (departed.size() > MAX_DEPARTED) {
            departed.pollFirstEntry();
        }
        rotationDueMillis = Math.min(rotationDueMillis, nowMillis + ROTATION_DELAY.toMillis());
    }

    boolean hasDeparted(String id) {
        return departed.containsKey(id);
    }

    /** Returns the names of the nodes that departed last, up to the given number. */
    Stream<String> departedNames(int max) {
        return departed.values().stream().skip(Math.max(0, departed.size() - max));
    }

    /** Returns the number of times that the gossip key has been rotated because of departures. */
    int rotations() {
        return rotations;
    }

    public boolean isRotationPending() {
        return rotationDueMillis != NEVER;
    }

    /** Counts a rotation if a node has departed since the last one, and returns whether it did. */
    boolean rotateIfPending() {
        boolean isPending = isRotationPending();
        if (isPending) {
            rotations++;
            rotationDueMillis = NEVER;
        }
        return isPending;
    }

    /** Records that the keys have been rotated for another reason. */
    void onKeysRotated() {
        rotationDueMillis = NEVER;
    }

    /** Returns whether the swarm has never had a temporary node that left a trace. The table is then not stored. */
    boolean isEmpty() {
        return ids.isEmpty() && departed.isEmpty();
    }

    void write(ByteWriter out) {
        out.list(ids, ByteWriter::string)
                .list(
                        departed.entrySet(),
                        (each, node) -> each.string(node.getKey()).string(node.getValue()))
                .int32(rotations)
                .int64(rotationDueMillis);
    }

    void read(ByteReader in) {
        ids.addAll(in.list(ByteReader::string));
        in.list(each -> departed.put(each.string(), each.string()) == null);
        rotations = in.int32();
        rotationDueMillis = in.int64();
    }
}
