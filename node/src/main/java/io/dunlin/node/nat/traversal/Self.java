package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import java.util.List;

/**
 * What {@link PathFinder} knows about its own node.
 *
 * @param addresses the addresses at which the data path listens. A reachable node lists its advertised address first.
 *     Addresses of overlay subnets and of the node's own devices must be left out
 * @param homes the names of the node's home nodes; empty for a reachable node
 * @param mtu the MTU of the underlay interface, in bytes
 */
public record Self(boolean outboundOnly, List<NextHop.Udp> addresses, List<String> homes, int mtu) {
    public Self {
        addresses = List.copyOf(addresses);
        homes = List.copyOf(homes);
    }

    /** Returns whether the node has a socket of the same IP version as the given address. */
    boolean canSendTo(NextHop.Udp target) {
        return addresses.stream()
                .anyMatch(own -> own.address().isIpv4() == target.address().isIpv4());
    }
}
