package io.dunlin.node;

import io.dunlin.tcp.sockets.Routes;
import io.dunlin.vxlan.wire.IpAddress;

/**
 * Determines which destinations an endpoint's sockets can reach. The network's subnets are always routable; other
 * addresses are routable if the endpoint has an egress gateway or DNS interception.
 */
record EndpointRoutes(OverlayNetwork network, EndpointOptions options) implements Routes {
    @Override
    public boolean hasRoute(IpAddress address) {
        return options.hasGateway()
                || options.isAnsweredAnywhere()
                || network.spec().subnetOf(address).isPresent();
    }

    @Override
    public boolean isUnassigned(IpAddress address) {
        NodeContext node = network.node();
        synchronized (node.lock()) {
            return network.plan().admits(address)
                    && !network.isTaken(address)
                    && node.services().definitions().ownerOf(network.vni(), address) == null;
        }
    }
}
