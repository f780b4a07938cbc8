package io.dunlin.daemon.api.reply;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.PathStatus;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The path on which a node sends workload traffic to a peer.
 *
 * @param kind {@code direct}, {@code punched}, {@code relayed}, {@code link} or {@code none}; in the reply to a ping,
 *     also {@code local} for the node itself
 * @param relay the member that forwards the packets, or null unless the path is relayed
 * @param address the underlay address and port of the first hop, or null if there is none
 * @param roundTripMillis the round-trip time, or null if it has not been measured
 */
public record PathReply(
        String kind,
        @Nullable String relay,
        @Nullable String address,
        @Nullable Double roundTripMillis) {
    public static final PathReply NONE = new PathReply("none", null, null, null);
    public static final PathReply LOCAL = new PathReply("local", null, null, null);

    public static PathReply of(PathStatus path) {
        Duration roundTrip = path.roundTrip();
        return new PathReply(
                path.kind().name().toLowerCase(Locale.ROOT),
                path.relay(),
                underlay(path.address()),
                roundTrip == null ? null : Math.round(roundTrip.toNanos() / 1e3) / 1e3);
    }

    /** Formats an address, or returns null for a stand-in address, which means nothing outside the node. */
    static @Nullable String underlay(@Nullable InetSocketAddress address) {
        return address == null
                        || !address.isUnresolved()
                                && StandInAddress.is(
                                        IpAddress.of(address.getAddress()).high())
                ? null
                : HostPort.text(address);
    }

    /** Returns a copy without the round-trip time, which is equal for all measurements of one path. */
    public PathReply withoutRoundTrip() {
        return new PathReply(kind, relay, address, null);
    }
}
