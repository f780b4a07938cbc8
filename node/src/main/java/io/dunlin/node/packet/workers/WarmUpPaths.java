package io.dunlin.node.packet.workers;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PathTable;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.node.packet.routes.PeerRoute.Kind;
import io.dunlin.node.packet.routes.RelayLimits;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.util.List;

/**
 * The paths of the {@link WarmUp}: a sender, a relay and a receiver that all use the one socket. In turn, the sender
 * reaches the receiver directly, through a punched hole, and through the relay.
 */
final class WarmUpPaths {
    private static final long SENDER = 1;
    private static final long RELAY = 2;
    private static final long RECEIVER = 3;
    private static final int MTU = 9000;
    private static final List<Kind> KINDS = List.of(Kind.DIRECT, Kind.PUNCHED, Kind.RELAYED);

    /** The number of rounds on each kind of path. It is odd, so that every kind meets every type of traffic. */
    private static final int ROUNDS_PER_KIND = 67;

    final PathTable sender = new PathTable(SENDER);
    final PathTable relay = new PathTable(RELAY);
    final PathTable receiver = new PathTable(RECEIVER);

    private final NextHop.Udp socket;
    private Kind kind = Kind.NONE;

    WarmUpPaths(NextHop.Udp socket) {
        this.socket = socket;
        relay.setRelayLimits(new RelayLimits(1, RelayLimits.UNLIMITED_RATE));
        relay.replace(List.of(toStandIn(SENDER), toStandIn(RECEIVER)));
        use(Kind.DIRECT);
    }

    /**
     * Selects the path for a round, and returns whether it leads through the relay.
     *
     * @param isNeeded whether to use paths that are not direct at all
     */
    boolean select(int round, boolean isNeeded) {
        use(isNeeded ? KINDS.get(round / ROUNDS_PER_KIND % KINDS.size()) : Kind.DIRECT);
        return kind == Kind.RELAYED;
    }

    private void use(Kind next) {
        if (next != kind) {
            kind = next;
            IpAddress vtep = socket.address();
            sender.replace(List.of(toStandIn(RELAY), new PeerRoute(RECEIVER, vtep, kind, socket, RELAY, 0, 0, MTU)));
            receiver.replace(List.of(new PeerRoute(SENDER, vtep, kind, socket, RELAY, 0, 0, MTU)));
        }
    }

    /** Returns a direct route, whose outbound ticket is the one that the relay expects of the sender. */
    private PeerRoute toStandIn(long node) {
        return new PeerRoute(
                node, new IpAddress(StandInAddress.PREFIX, node), Kind.DIRECT, socket, 0, SENDER, node, MTU);
    }
}
