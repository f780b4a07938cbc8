package io.dunlin.cluster.raft;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.NodeEntry;
import io.microraft.RaftEndpoint;

/**
 * Identifies a Raft member. The address is not part of the identity, because it may change.
 *
 * @param node the node's ID
 * @param raftId the {@linkplain NodeEntry#raftId() Raft ID} under which it votes. A node that was demoted and promoted
 *     again has lost its vote history, so it must count as a different member
 */
public record Peer(String node, int raftId) implements RaftEndpoint {
    /** Returns the Raft member that corresponds to a manager in the cluster state. */
    public static Peer of(NodeEntry manager) {
        return new Peer(manager.id(), manager.raftId());
    }

    @Override
    public Object getId() {
        return node + "." + raftId;
    }

    static void write(ByteWriter out, RaftEndpoint endpoint) {
        var peer = (Peer) endpoint;
        out.string(peer.node()).int32(peer.raftId());
    }

    static RaftEndpoint read(ByteReader in) {
        return new Peer(in.string(), in.int32());
    }
}
