package io.dunlin.cluster.raft;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.microraft.RaftEndpoint;
import java.util.List;

/**
 * A manager's place among those that decide together.
 *
 * @param swarm its id
 * @param founder the manager that began, alone; the others were added one by one. Where one has to {@linkplain ForceNewCluster go on alone}, it begins anew
 */
public record Seat(String swarm, Peer founder, Peer self) {
    /** What tells these managers' messages from those of others, who may have the same members. */
    String group() {
        return swarm + " " + founder.getId();
    }

    public void write(ByteWriter out) {
        out.text(swarm);
        Peer.write(out, founder);
        Peer.write(out, self);
    }

    /** Reads what {@link #write} wrote. */
    public static Seat read(ByteReader in) {
        return new Seat(in.text(), (Peer) Peer.read(in), (Peer) Peer.read(in));
    }

    List<RaftEndpoint> initial() {
        return List.of(founder);
    }
}
