package io.dunlin.node;

import io.dunlin.tcp.sockets.Routes;
import io.dunlin.vxlan.wire.IpAddress;

/**
 * The destinations that the sockets of an endpoint can reach: the subnets of its network and, if it has a gateway, all
 * other addresses.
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
