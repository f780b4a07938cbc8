package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import java.util.Optional;

/**
 * A manager's response to a node's poll. The manager remembers what it last
 * sent to each node under a unique version number, so neither side computes digests. A node that reports any other
 * version gets its full assignments.
 * <pre>
 * is a delta (1) │ assignments, in full or as a delta
 * </pre>
 *
 * @param base the assignments that the node has, if the manager knows them
 */
record VersionedUpdate(long version, Optional<Assignments> base, Assignments assignments) {
    /** The version that a node reports to get its full assignments at once. */
    static final long NO_VERSION = 0;

    byte[] toBytes() {
        return new ByteWriter()
                .bool(base.isPresent())
                .byteArray(base.map(assignments::toDelta).orElseGet(assignments::toBytes))
                .toBytes();
    }

    /**
     * Returns the assignments that result from an encoded update.
     *
     * @throws MalformedBytesException if the update is malformed, or does not apply to {@code current}
     */
    static Assignments apply(byte[] update, Optional<Assignments> current) {
        var in = new ByteReader(update);
        if (!in.bool()) {
            return Assignments.read(in.byteArray());
        }
        return Assignments.readDelta(
                in.byteArray(),
                current.orElseThrow(() -> new MalformedBytesException("this node has no assignments to update")));
    }
}
