package io.dunlin.node.packet.routes;

import io.dunlin.node.packet.routes.PeerRoute.Kind;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A {@link PeerRoute} as the workers use it, with its links and its relay resolved. Immutable, except for the record of
 * the peer's activity. No method allocates.
 */
public final class PeerPath {
    /** The path of an outbound-only node to a peer that has no route. */
    static final PeerPath UNREACHABLE = new PeerPath(
            new PeerRoute(0, new IpAddress(0, 0), Kind.NONE, null, 0, 0, 0, 0),
            new PeerActivity(() -> {}),
            null,
            null,
            null);

    private final PeerRoute route;
    private final PeerActivity activity;
    private final NextHop.@Nullable Udp udp;
    private final @Nullable PacketLink hopLink;
    private final @Nullable PacketLink ownLink;
    private final @Nullable PeerPath relay;
    private final IpAddress[] sources;

    /**
     * Resolves a route.
     *
     * @param hopLink the open link that is the route's first hop, if any
     * @param ownLink the open link with the peer itself, if any
     * @param relay the path to the relay of a relayed route, if there is one
     */
    PeerPath(
            PeerRoute route,
            PeerActivity activity,
            @Nullable PacketLink hopLink,
            @Nullable PacketLink ownLink,
            @Nullable PeerPath relay) {
        boolean isUsable = route.kind() != Kind.NONE && (route.kind() != Kind.RELAYED || relay != null);
        this.route = route;
        this.activity = activity;
        this.udp = isUsable && route.hop() instanceof NextHop.Udp hop ? hop : null;
        this.hopLink = isUsable ? hopLink : null;
        this.ownLink = ownLink;
        this.relay = relay;
        var addresses = new ArrayList<>(route.sources());
        if (udp != null && relay == null) {
            addresses.add(udp.address());
        }
        this.sources = addresses.toArray(IpAddress[]::new);
    }

    public PeerRoute route() {
        return route;
    }

    public long node() {
        return route.node();
    }

    public boolean isDirect() {
        return route.kind() == Kind.DIRECT;
    }

    /** Returns whether packets can be sent, either to {@link #udp} or over {@link #hopLink}. */
    public boolean isUsable() {
        return udp != null || hopLink != null;
    }

    /** Returns the first hop if it is a UDP address, or null. */
    public NextHop.@Nullable Udp udp() {
        return udp;
    }

    /** Returns the first hop if it is an open link, or null. */
    public @Nullable PacketLink hopLink() {
        return hopLink;
    }

    /** Returns the open link with the peer itself, whether or not the route uses it, or null. */
    public @Nullable PacketLink ownLink() {
        return ownLink;
    }

    /** Returns the path to the relay, or null if the route is not relayed. */
    public @Nullable PeerPath relay() {
        return relay;
    }

    /** Returns whether the peer is known to send from this underlay address. */
    public boolean sendsFrom(long high, long low) {
        for (IpAddress source : sources) {
            if (source.low() == low && source.high() == high) {
                return true;
            }
        }
        return false;
    }

    /** Records that the path, and the path to its relay, carry traffic. See {@link PathTable#drainActive}. */
    public void markActive() {
        activity.mark();
        if (relay != null) {
            relay.activity.mark();
        }
    }
}
