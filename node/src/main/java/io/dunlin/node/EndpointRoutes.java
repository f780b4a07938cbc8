package io.dunlin.node;

import io.dunlin.node.diagnosis.explain.LocalCauses;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.tcp.sockets.Routes;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Optional;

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
    public Optional<String> causeOf(TcpFailure failure, IpAddress from, IpAddress to, int port) {
        var causes = new LocalCauses(network.node().view(), network.spec());
        return failure == TcpFailure.REFUSED ? causes.ofRefusal(from, to, port) : causes.ofTimeout(to);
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
