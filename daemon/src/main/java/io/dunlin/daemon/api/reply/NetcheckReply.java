package io.dunlin.daemon.api.reply;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a new dial-back check, with the settings that affect paths and advice.
 *
 * @param udp whether UDP gets from this node to other members and back, or null if that is unknown
 * @param tlsListen the address on which the node accepts links over TLS, or null if there is none
 * @param proxy the HTTP CONNECT proxy without its credentials, or null if there is none
 * @param findings the faults, followed by conditions that only reduce speed or redundancy
 */
public record NetcheckReply(
        String node,
        ReachabilityReply reachability,
        @Nullable Boolean udp,
        @Nullable String tlsListen,
        @Nullable String proxy,
        Relay relay,
        List<Finding> findings) {
    /** The node's limits as a relay for other members. */
    public record Relay(boolean enabled, int maxPairs, long maxBytesPerSecond) {}

    /**
     * A condition that the operator can improve.
     *
     * @param fault whether the condition prevents traffic
     */
    public record Finding(boolean fault, String what, String remedy) {}
}
