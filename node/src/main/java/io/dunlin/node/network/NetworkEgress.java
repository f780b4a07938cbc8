package io.dunlin.node.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.edge.gateway.DefaultRoutes;
import io.dunlin.node.edge.gateway.NetworkGateway;
import io.dunlin.node.edge.gateway.NextHops;
import io.dunlin.node.edge.gateway.NodeGateway;
import io.dunlin.node.edge.mesh.PublishedSenders;
import io.dunlin.node.edge.shares.NetworkShares;
import io.dunlin.node.network.endpoints.EndpointRequest;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.packet.NodeRoutes;
import io.dunlin.node.packet.workers.Devices;
import io.dunlin.node.packet.workers.HostLoops;
import io.dunlin.node.platform.NamespaceInfo;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Manages the egress gateway of one network on one node. The gateway exists as long as a local endpoint uses it. */
public final class NetworkEgress {
    /** The unspecified addresses, which represent the default route in the forwarding table. */
    private static final List<IpAddress> UNSPECIFIED_ADDRESSES =
            List.of(IpAddress.parse("0.0.0.0"), IpAddress.parse("::"));

    private final Platform platform;
    private final NodeLock lock;
    private final NetworkState network;
    private final Devices devices;
    private final HostLoops hostLoops;
    private final NetworkShares shares;
    private final PublishedSenders senders;

    @GuardedBy("lock")
    private final NodeGateway gateways;

    @GuardedBy("lock")
    private final NodeRoutes routes;

    /** The endpoints that use the gateway, including those that are still being attached. */
    @GuardedBy("lock")
    private final Map<String, Client> egressEndpoints = new HashMap<>();

    /** The endpoints in the node's own namespace, which give the host a route into the network. */
    @GuardedBy("lock")
    private final Set<String> hostEndpoints = new HashSet<>();

    @GuardedBy("lock")
    private @Nullable NetworkGateway gateway;

    private record Client(List<IpAddress> addresses, EndpointOptions options) {}

    public NetworkEgress(
            Platform platform,
            NodeLock lock,
            NetworkState network,
            NodeGateway gateways,
            NodeRoutes routes,
            Devices devices,
            HostLoops hostLoops,
            NetworkShares shares,
            PublishedSenders senders) {
        this.platform = platform;
        this.lock = lock;
        this.network = network;
        this.gateways = gateways;
        this.routes = routes;
        this.devices = devices;
        this.hostLoops = hostLoops;
        this.shares = shares;
        this.senders = senders;
    }

    /**
     * Sets up egress for an endpoint that is about to be attached.
     *
     * @param request the endpoint, with its addresses already allocated
     * @return the specification with the required default routes added
     * @throws IllegalArgumentException if the network is internal, or the workload shares the node's network namespace
     */
    EndpointSpec setUp(EndpointRequest request) throws IOException {
        EndpointSpec endpoint = request.spec();
        EndpointOptions options = request.options();
        String subject = "endpoint \"" + endpoint.name() + "\"";
        if (options.hasGateway() && network.spec().isInternal()) {
            throw new IllegalArgumentException(
                    subject + ": network \"" + network.name() + "\" is internal and has no gateway");
        }
        NamespaceInfo namespaceInfo = namespaceOf(endpoint, options);
        if (namespaceInfo.equals(NamespaceInfo.NONE)) { // there is no routing table to configure
            if (options.hasGateway()) {
                open(endpoint, options);
            }
            setOnHost(endpoint, endpoint.place() instanceof EndpointSpec.Place.OwnNamespace);
            return endpoint;
        }
        if (devices.isOwnNamespace(namespaceInfo.namespace())) {
            if (options.hasGateway() && !options.yieldsToRoutes()) {
                throw new IllegalArgumentException(
                        subject
                                + " is in the node's own network namespace, where a gateway would create a routing loop: disable its gateway");
            }
            setOnHost(endpoint, true);
            return endpoint; // the workload uses the node's own default route
        }
        if (!options.hasGateway()) {
            // With a default route, the workload's DNS queries to any server reach the node.
            return options.interceptsAllDns() ? withDefaultRoutes(endpoint, true, namespaceInfo) : endpoint;
        }
        boolean hasOtherRoute = namespaceInfo.hasIpv4Route() || namespaceInfo.hasIpv6Route();
        if (request.outlivesNode()
                && (hasOtherRoute || options.yieldsToRoutes())
                && devices.canResume(network.spec(), endpoint)) {
            EndpointSpec routed = options.yieldsToRoutes() ? endpoint : withEarlierRoutes(endpoint);
            open(endpoint, options);
            return routed;
        }
        if (hasOtherRoute) {
            // The route may lead to the device of another network, which an earlier node has left and none may resume.
            namespaceInfo = platform.deleteAbandonedDefaultRoutes(endpoint);
        }
        open(endpoint, options);
        return withDefaultRoutes(endpoint, options.yieldsToRoutes(), namespaceInfo);
    }

    /**
     * Returns the endpoint with the default routes that its device got from an earlier node. To choose them again would
     * override a route that the workload has added since, and send the traffic of its VPN through the host.
     */
    private EndpointSpec withEarlierRoutes(EndpointSpec endpoint) throws IOException {
        List<IpAddress> overriding = platform.routes(endpoint.place()).stream()
                .filter(route -> route.device().equals(endpoint.device())
                        && route.destination().prefix() == 1)
                .map(route -> route.destination().base())
                .toList();
        boolean hasIpv4 = overriding.stream().anyMatch(IpAddress::isIpv4);
        boolean hasIpv6 = overriding.stream().anyMatch(base -> !base.isIpv4());
        return with(endpoint, DefaultRoutes.missing(endpoint, false, hasIpv4, hasIpv6));
    }

    private void setOnHost(EndpointSpec endpoint, boolean isOnHost) {
        synchronized (lock) {
            if (isOnHost ? hostEndpoints.add(endpoint.name()) : hostEndpoints.remove(endpoint.name())) {
                gateways.setRoutedOnHost(network.vni(), !hostEndpoints.isEmpty());
            }
        }
    }

    /** Disregards the routes of a device that an earlier node has left, because that device may be replaced. */
    private NamespaceInfo namespaceOf(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        return options.looseDevice().isPresent()
                ? NamespaceInfo.NONE // the container engine that takes over the device also adds the routes
                : platform.namespaceInfo(endpoint.place(), endpoint.device());
    }

    private static EndpointSpec withDefaultRoutes(EndpointSpec endpoint, boolean yields, NamespaceInfo namespaceInfo) {
        return with(
                endpoint,
                DefaultRoutes.missing(endpoint, yields, namespaceInfo.hasIpv4Route(), namespaceInfo.hasIpv6Route()));
    }

    private static EndpointSpec with(EndpointSpec endpoint, List<Cidr> routes) {
        EndpointSpec result = endpoint;
        for (Cidr route : routes) {
            result = result.route(route.toString());
        }
        return result;
    }

    private void open(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        network.awaitClosingNode();
        synchronized (lock) {
            try (var _ = lock.change()) {
                network.requireOpen();
                NetworkGateway current = gateway == null ? open() : gateway;
                gateway = current;
                egressEndpoints.put(endpoint.name(), new Client(endpoint.addresses(), options));
                current.admit(
                        endpoint.addresses(),
                        new NextHops(
                                endpoint.name(),
                                () -> platform.routingTables(endpoint.place()),
                                this::isEndpointAddress),
                        options.reachesHost(),
                        network.egressOf(options));
            }
        }
    }

    /** Gives each endpoint the network's current rules, and ends the flows that those deny. */
    void updateRules() {
        synchronized (lock) {
            NetworkGateway current = gateway;
            if (current != null) {
                for (Client client : egressEndpoints.values()) {
                    current.replaceRules(client.addresses(), network.egressOf(client.options()));
                }
            }
        }
    }

    /** Like {@link #updateRules()}, after an endpoint's own rules have changed. */
    void updateRules(String endpoint, EndpointOptions options) {
        synchronized (lock) {
            NetworkGateway current = gateway;
            Client client =
                    egressEndpoints.computeIfPresent(endpoint, (_, old) -> new Client(old.addresses(), options));
            if (current != null && client != null) {
                current.replaceRules(client.addresses(), network.egressOf(options));
            }
        }
    }

    private boolean isEndpointAddress(IpAddress address) {
        return network.spec().subnetOf(address).isPresent()
                && !network.plan().gateways().contains(address);
    }

    @GuardedBy("lock")
    private NetworkGateway open() throws IOException {
        NetworkGateway opened = gateways.open(
                shares, network.mtu(), hostLoops.hostSockets(), senders, routes.localDevices(network.vni()));
        try {
            devices.serve(opened.device(), opened.device().name(), network.vni().value());
        } catch (IOException | RuntimeException e) {
            opened.device().close();
            throw e;
        }
        for (IpAddress any : UNSPECIFIED_ADDRESSES) {
            var route = new Route.Local(opened.device(), MacAddress.ofEndpoint(any.low()));
            routes.edit(table -> table.putRoute(network.vni(), any, route));
        }
        return opened;
    }

    /** Closes an endpoint's egress flows after the endpoint was detached or failed to attach. */
    void remove(EndpointSpec endpoint) throws IOException {
        synchronized (lock) {
            try (var _ = lock.change()) {
                setOnHost(endpoint, false);
                NetworkGateway current = gateway;
                if (current == null || egressEndpoints.remove(endpoint.name()) == null) {
                    return;
                }
                current.remove(endpoint.addresses());
                if (egressEndpoints.isEmpty()) {
                    gateway = null;
                    for (IpAddress any : UNSPECIFIED_ADDRESSES) {
                        routes.edit(table -> table.removeRoute(network.vni(), any));
                    }
                    // Publish before releasing the device, because workers reach it through these routes.
                    routes.publish();
                    devices.release(current.device());
                }
            }
        }
    }
}
