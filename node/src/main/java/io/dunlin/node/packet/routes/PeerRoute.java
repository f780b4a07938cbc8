package io.dunlin.node.packet.routes;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The route to a peer that supports paths. The tickets always belong to the pair of this node and the peer, so a
 * relayed packet carries the outbound ticket of the <em>relay's</em> route.
 *
 * @param node the peer's node ID
 * @param vtep the address that identifies the peer in the forwarding table and in security associations
 * @param hop the first hop: the peer's listening address if {@code DIRECT}, and the hop to the relay if
 *     {@code RELAYED}; may be null only for {@code NONE}
 * @param relay the node ID of the relay if {@code RELAYED}, and otherwise ignored
 * @param ticketOut the ticket in the relay headers that this node sends to the peer; only the low 56 bits are used
 * @param ticketIn the ticket in the relay headers that the peer sends to this node; only the low 56 bits are used
 * @param mtu the largest UDP payload on the path in bytes, including any relay header; ignored for {@code DIRECT} and
 *     {@code NONE}
 * @param sources the verified addresses, other than that of {@code hop}, from which the peer may send packets for this
 *     node to relay
 */
public record PeerRoute(
        long node,
        IpAddress vtep,
        Kind kind,
        @Nullable NextHop hop,
        long relay,
        long ticketOut,
        long ticketIn,
        int mtu,
        Set<IpAddress> sources) {
    /** The kinds of path. Packets on all but {@code DIRECT} are encrypted, whatever their network. */
    public enum Kind {
        /** Ordinary VXLAN or ESP to the peer's VTEP. */
        DIRECT,
        /** ESP straight to a verified address and port. */
        PUNCHED,
        /** ESP behind a relay header, through another member. */
        RELAYED,
        /** ESP over a link with the peer. */
        LINK,
        /** The peer cannot be reached, and packets for it are dropped. */
        NONE
    }

    public PeerRoute {
        if (hop == null && kind != Kind.NONE) {
            throw new IllegalArgumentException("the " + kind + " route to " + vtep + " has no next hop: expected one");
        }
        sources = Set.copyOf(sources);
    }

    /** Creates a route without further source addresses. */
    public PeerRoute(
            long node,
            IpAddress vtep,
            Kind kind,
            @Nullable NextHop hop,
            long relay,
            long ticketOut,
            long ticketIn,
            int mtu) {
        this(node, vtep, kind, hop, relay, ticketOut, ticketIn, mtu, Set.of());
    }

    /** Describes the route without its tickets, which are secrets of the pair. */
    @Override
    public String toString() {
        return kind + " route to " + vtep + (hop == null ? "" : " by " + hop) + ", MTU " + mtu;
    }
}
