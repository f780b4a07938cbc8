package io.dunlin.node.network.sockets;

import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.network.endpoints.IsolatedEndpoints;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.StaticRemotes;
import io.dunlin.node.network.services.ServiceCatalog;
import io.dunlin.tcp.sockets.internal.Names;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Resolves host names for the sockets of an endpoint. Names are looked up among the network's services, then among its
 * endpoints, then among its other DNS names, such as aliases, and finally with the system resolver. An
 * isolated endpoint resolves no name of its network but its own.
 */
record EndpointNames(
        NetworkState network,
        ServiceCatalog services,
        StaticRemotes remotes,
        IsolatedEndpoints isolated,
        FailureCauses causes,
        String endpoint)
        implements Names {
    @Override
    public List<IpAddress> find(String host) {
        if (isolated.contains(network, endpoint) && !host.equalsIgnoreCase(endpoint)) {
            return resolveOnHost(host);
        }

        List<IpAddress> service =
                services.status(host).flatMap(_ -> findInZone(host)).orElse(List.of());
        if (!service.isEmpty()) {
            return service;
        }
        return findLocal(host)
                .or(() -> findPeer(host))
                .or(() -> remotes.all().stream()
                        .filter(remote -> remote.spec().name().equalsIgnoreCase(host))
                        .map(remote -> remote.spec().addresses())
                        .findFirst())
                .or(() -> findInZone(host))
                .orElseGet(() -> resolveOnHost(host));
    }

    @Override
    public Optional<String> causeOfMissing(String host) {
        return isolated.contains(network, endpoint)
                ? Optional.of("endpoint " + endpoint + " is isolated")
                : causes.ofMissingName(host);
    }

    /** An endpoint resolves its own name to itself even while an older one has it, because a program may bind to that name. */
    private Optional<List<IpAddress>> findLocal(String host) {
        return network.endpoints().stream()
                .filter(each -> each.name().equalsIgnoreCase(host))
                .filter(each -> each.name().equals(endpoint) || services.hasName(each.name()))
                .map(each -> each.spec().addresses())
                .findFirst();
    }

    /** Only the zone knows whether a peer may have a name that could be external. */
    private Optional<List<IpAddress>> findPeer(String host) {
        return LegalName.mayBeExternal(host)
                ? Optional.empty()
                : network.peerEndpoints(host::equalsIgnoreCase).stream()
                        .filter(peer -> services.hasName(peer.node(), peer.name()) && network.isRoutedTo(peer))
                        .map(PeerEndpoint::addresses)
                        .findFirst();
    }

    private Optional<List<IpAddress>> findInZone(String host) {
        return services.zone().flatMap(zone -> zone.addressesOf(host));
    }

    private static List<IpAddress> resolveOnHost(String host) {
        try {
            return Arrays.stream(InetAddress.getAllByName(host))
                    .map(IpAddress::of)
                    .toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
