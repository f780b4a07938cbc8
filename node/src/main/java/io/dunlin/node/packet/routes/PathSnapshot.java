package io.dunlin.node.packet.routes;

import io.dunlin.node.packet.routes.PeerRoute.Kind;
import io.dunlin.vxlan.internal.AddressMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** An immutable state of the {@link PathTable}, indexed for the workers. Lookups do not allocate. */
public final class PathSnapshot {
    /** The bits of a ticket that a relay header carries. */
    public static final long TICKET_MASK = (1L << 56) - 1;

    // One map holds all indexes, each in its own scope. The scopes 1 to 65535 are the ports of the index by address.
    private static final int BY_VTEP = 0;
    private static final int BY_NODE = 1 << 16;
    private static final int BY_TICKET = 2 << 16;

    private final AddressMap<PeerPath> index;
    private final boolean isOutboundOnly;
    private final boolean isAllDirect;

    /**
     * Resolves and indexes routes.
     *
     * @param activities returns the activity record of a node ID
     * @param links the open links, by node ID
     */
    PathSnapshot(
            List<PeerRoute> routes,
            LongFunction<PeerActivity> activities,
            Map<Long, PacketLink> links,
            boolean isOutboundOnly) {
        // A relay is resolved without its own relay, because a relayed route names its first hop itself.
        var unrelayed = new HashMap<Long, PeerPath>();
        for (PeerRoute route : routes) {
            unrelayed.put(route.node(), resolve(route, activities.apply(route.node()), links, null));
        }
        AddressMap.Edit<PeerPath> edit = AddressMap.<PeerPath>empty().edit();
        for (PeerRoute route : routes) {
            PeerPath relay = route.kind() == Kind.RELAYED ? unrelayed.get(route.relay()) : null;
            put(edit, resolve(route, activities.apply(route.node()), links, relay));
        }
        this.index = edit.commit();
        this.isOutboundOnly = isOutboundOnly;
        this.isAllDirect = !isOutboundOnly && unrelayed.values().stream().allMatch(PeerPath::isDirect);
    }

    private static PeerPath resolve(
            PeerRoute route, PeerActivity activity, Map<Long, PacketLink> links, @Nullable PeerPath relay) {
        PacketLink hopLink = route.hop() instanceof NextHop.OverLink(long node) ? links.get(node) : null;
        return new PeerPath(route, activity, hopLink, links.get(route.node()), relay);
    }

    private static void put(AddressMap.Edit<PeerPath> edit, PeerPath path) {
        PeerRoute route = path.route();
        edit.put(BY_VTEP, route.vtep().high(), route.vtep().low(), path);
        edit.put(BY_NODE, 0, route.node(), path);
        edit.put(BY_TICKET, 0, route.ticketIn() & TICKET_MASK, path);
        NextHop.Udp udp = path.udp();
        if (udp != null && path.relay() == null) {
            edit.put(udp.port(), udp.address().high(), udp.address().low(), path);
        }
    }

    /** Returns whether this node cannot be dialed, and therefore neither sends nor accepts plaintext. */
    public boolean isOutboundOnly() {
        return isOutboundOnly;
    }

    /** Returns whether this node reaches every peer directly, as in a cluster without NAT. */
    public boolean isAllDirect() {
        return isAllDirect;
    }

    /** Returns the path for packets to a VTEP, or null if they are sent to it directly, as in an ordinary cluster. */
    public @Nullable PeerPath indirectTo(long high, long low) {
        if (isAllDirect) {
            return null;
        }
        PeerPath path = ofVtep(high, low);
        if (path != null && !path.isDirect()) {
            return path;
        }
        return isOutboundOnly ? PeerPath.UNREACHABLE : null;
    }

    /** Returns the path to the peer with this VTEP, or null if it does not support paths. */
    public @Nullable PeerPath ofVtep(long high, long low) {
        return index.get(BY_VTEP, high, low);
    }

    /** Returns the path to the peer with this node ID, or null if there is none. */
    public @Nullable PeerPath ofNode(long node) {
        return index.get(BY_NODE, 0, node);
    }

    /** Returns the path to the peer that sends this 56-bit ticket, or null if there is none. */
    public @Nullable PeerPath ofTicket(long ticket) {
        return index.get(BY_TICKET, 0, ticket);
    }

    /** Returns the direct or punched path that leads to this address and port, or null if there is none. */
    public @Nullable PeerPath ofAddress(long high, long low, int port) {
        return port == BY_VTEP ? null : index.get(port, high, low);
    }
}
