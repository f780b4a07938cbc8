package io.dunlin.cluster.raft;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.NodeEntry;
import io.microraft.RaftEndpoint;

/**
 * A manager, as the others know it. Where it is reached is no part of this: a manager may get another address.
 *
 * @param node its id
 * @param seat the {@linkplain NodeEntry#seat() seat} that it votes from. A node that was demoted and promoted again has forgotten whom it voted for, and is another
 *     one to those that remember
 */
public record Peer(String node, int seat) implements RaftEndpoint {
    /** The seat that a manager has by the state. */
    public static Peer of(NodeEntry manager) {
        return new Peer(manager.id(), manager.seat());
    }

    @Override
    public Object getId() {
        return node + "." + seat;
    }

    static void write(ByteWriter out, RaftEndpoint endpoint) {
        var peer = (Peer) endpoint;
        out.text(peer.node()).small(peer.seat());
    }

    static RaftEndpoint read(ByteReader in) {
        return new Peer(in.text(), in.small());
    }
}
