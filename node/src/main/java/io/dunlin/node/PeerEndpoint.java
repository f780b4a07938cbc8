package io.dunlin.node;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;

/**
 * A snapshot of an endpoint on another node, as announced by that node.
 *
 * @param name the endpoint's name
 * @param node the name of the node that hosts the endpoint
 * @param addresses the endpoint's addresses in the network
 * @param isHeld whether its node has been declared dead. The endpoint is then retained for a while, because the failure
 *     may affect only gossip
 */
public record PeerEndpoint(String name, String node, List<IpAddress> addresses, boolean isHeld) {
    /** Creates a snapshot with a copy of the address list. */
    public PeerEndpoint {
        addresses = List.copyOf(addresses);
    }
}
