package io.dunlin.node;

import io.dunlin.vxlan.wire.IpAddress;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The state of the data path between this node and another. The node probes it over the same UDP port that workload
 * traffic uses.
 *
 * @param vtep the data-path address of the other node, or a stand-in address if it is outbound-only
 * @param state the result of the probes
 * @param lastContact the time of the other node's last response, or null if it has never responded
 */
public record PeerPath(
        IpAddress vtep, State state, @Nullable Instant lastContact) {
    /** The result of probing a path. */
    public enum State {
        /**
         * No probe response has arrived yet, and the cause is not yet known. Nodes that run the first Dunlin release
         * never respond to probes, and a path through NAT is probed only while it is in use.
         */
        UNKNOWN,
        /** The peer is reachable over the data path in both directions. */
        OPEN,
        /** The peer is reachable through gossip, but workload traffic is blocked in at least one direction. */
        BLOCKED
    }
}
