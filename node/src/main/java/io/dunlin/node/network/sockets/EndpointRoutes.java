package io.dunlin.node.network.sockets;

import io.dunlin.node.EndpointOptions;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.services.ServiceCatalog;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.tcp.sockets.internal.Routes;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Optional;

/**
 * Determines which destinations an endpoint's sockets can reach. The network's subnets are always routable; other
 * addresses are routable if the endpoint has an egress gateway or DNS interception.
 */
record EndpointRoutes(
        NodeSockets node,
        NetworkState network,
        ServiceCatalog services,
        FailureCauses causes,
        DialedNames dialed,
        EndpointOptions options)
        implements Routes {
    @Override
    public boolean hasRoute(IpAddress address) {
        return options.hasGateway()
                || options.interceptsAllDns()
                || network.spec().subnetOf(address).isPresent();
    }

    @Override
    public Optional<String> causeOf(TcpFailure failure, IpAddress from, IpAddress to, int port) {
        return failure == TcpFailure.REFUSED ? causes.ofRefusal(from, to, port) : causes.ofTimeout(to);
    }

    @Override
    public boolean isUnassigned(IpAddress address) {
        return network.isUnassigned(address);
    }

    /** A virtual IP has a name instead of a route. */
    @Override
    public boolean isVacant(IpAddress address) {
        return network.addresses().admits(address)
                && !node.isRouted(network.vni(), address)
                && services.zone().flatMap(zone -> zone.nameOf(address)).isEmpty();
    }

    @Override
    public boolean hasLost(String host, IpAddress address) {
        return dialed.hasLost(host, address);
    }

    @Override
    public Optional<String> overlap(String host, IpAddress address) {
        return dialed.overlap(host, address);
    }
}
