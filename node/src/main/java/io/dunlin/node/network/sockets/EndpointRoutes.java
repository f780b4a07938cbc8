package io.dunlin.node.network.sockets;

import io.dunlin.node.EndpointOptions;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.services.ServiceCatalog;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.tcp.sockets.internal.Routes;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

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
    public boolean isOutForGood() {
        return node.isOutForGood();
    }

    /** Only this node's workloads can be asked. Any backend may be behind a virtual IP. */
    @Override
    public List<TcpConnection> closedByPeers(List<TcpConnection> connections) {
        Set<IpAddress> remotes =
                connections.stream().map(TcpConnection::remoteAddress).collect(Collectors.toSet());
        Set<Map.Entry<IpAddress, Integer>> readers = network.endpoints().stream()
                .filter(each -> !each.record().services().isEmpty()
                        || each.spec().addresses().stream().anyMatch(remotes::contains))
                .flatMap(each -> each.queuedStreams().stream())
                .flatMap(queued -> queued.streams().stream())
                .map(stream -> Map.entry(stream.peer(), stream.peerPort()))
                .collect(Collectors.toSet());
        return connections.stream()
                .filter(each -> readers.contains(Map.entry(each.localAddress(), each.localPort())))
                .toList();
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
