package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A member that supports paths, as gossip describes it.
 *
 * @param vtep the address by which the data path knows the peer, which may be a stand-in address
 * @param publicKey the peer's X25519 key, between the buffer's position and its limit. It changes with each restart
 * @param addresses the addresses at which a reachable peer's data path listens, with the advertised one first; empty
 *     for an outbound-only peer
 * @param homes the names of an outbound-only peer's home nodes
 * @param relays whether the peer forwards packets for other members
 * @param alive whether gossip considers the peer alive. A peer that is not is avoided as a relay
 * @param mtu the MTU of the peer's underlay interface in bytes, or 0 if it is unknown
 */
public record Peer(
        String name,
        IpAddress vtep,
        ByteBuffer publicKey,
        List<NextHop.Udp> addresses,
        boolean outboundOnly,
        List<String> homes,
        boolean relays,
        boolean alive,
        int mtu) {
    public Peer {
        publicKey = publicKey.asReadOnlyBuffer();
        addresses = List.copyOf(addresses);
        homes = List.copyOf(homes);
    }
}
