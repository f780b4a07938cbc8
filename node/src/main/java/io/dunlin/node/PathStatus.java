package io.dunlin.node;

import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the path on which this node sends workload traffic to another node. The other node may use a different
 * path for its replies.
 *
 * @param peer the other node's name
 * @param kind how the packets travel
 * @param relay the name of the member that forwards the packets, or null unless the path is {@link Kind#RELAYED}
 * @param address the underlay address and port of the first hop, which is the relay's on a relayed path; null if there
 *     is no path
 * @param roundTrip the most recent round-trip time, or null if it has not been measured on this path
 */
public record PathStatus(
        String peer,
        Kind kind,
        @Nullable String relay,
        @Nullable InetSocketAddress address,
        @Nullable Duration roundTrip) {
    /** How packets travel to a peer. All kinds but {@link #DIRECT} are encrypted, even in a plain network. */
    public enum Kind {
        /** VXLAN or ESP over UDP, to the address that the peer advertises. */
        DIRECT,
        /** UDP to an address and port that were found by hole punching, without a relay. */
        PUNCHED,
        /** Through another member, which cannot decrypt the packets. */
        RELAYED,
        /** Over a TCP connection between the two nodes. */
        LINK,
        /** No path is known, so packets to the peer are dropped. */
        NONE
    }
}
