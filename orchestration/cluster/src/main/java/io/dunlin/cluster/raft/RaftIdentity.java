package io.dunlin.cluster.raft;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;

/**
 * A manager's identity in a Raft group.
 *
 * @param swarm the swarm's ID
 * @param founder the manager that bootstrapped the group as its only member; the others were added one by one.
 *     {@linkplain ForceNewCluster Forcing a new cluster} creates a group with a new founder
 */
public record RaftIdentity(String swarm, Peer founder, Peer self) {
    /**
     * Returns the group ID, which distinguishes this group's messages from those of other groups with the same members.
     */
    String group() {
        return swarm + " " + founder.getId();
    }

    public void write(ByteWriter out) {
        out.string(swarm);
        Peer.write(out, founder);
        Peer.write(out, self);
    }

    /** Parses the output of {@link #write}. */
    public static RaftIdentity read(ByteReader in) {
        return new RaftIdentity(in.string(), (Peer) Peer.read(in), (Peer) Peer.read(in));
    }
}
