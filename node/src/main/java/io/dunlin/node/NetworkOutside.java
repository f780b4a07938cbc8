package io.dunlin.node;

import io.dunlin.node.gateway.DefaultRoutes;
import io.dunlin.node.gateway.NetworkGateway;
import io.dunlin.node.platform.Surroundings;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A network's way to the outside on one node, which is there while an endpoint here uses it. */
final class NetworkOutside {
    /** In the forwarding table they stand for what no address of the network is. */
    private static final List<IpAddress> ANY = List.of(IpAddress.parse("0.0.0.0"), IpAddress.parse("::"));

    private final NodeContext node;
    private final OverlayNetwork network;

    // under the node's lock
    private final Set<String> guests = new HashSet<>();
    private @Nullable NetworkGateway gateway;

    NetworkOutside(NodeContext node, OverlayNetwork network) {
        this.node = node;
        this.network = network;
    }

    /**
     * Lets an endpoint out that is to be attached.
     *
     * @param endpoint with its addresses
     * @return the endpoint with the routes that it needs for that
     * @throws IllegalArgumentException if the network is internal, or the workload lives where the node does
     */
    EndpointSpec admit(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        if (!options.hasGateway()) {
            return options.isAnsweredAnywhere() ? asking(endpoint, options) : endpoint;
        }
        String whose = "endpoint \"" + endpoint.name() + "\"";
        if (network.spec().isInternal()) {
            throw new IllegalArgumentException(whose + ": network \""
                    + network.spec().name() + "\" is internal, and has no gateway to the outside");
        }
        if (options.looseDevice().isPresent()) { // whoever moves the device gives it its routes
            open(endpoint);
            return endpoint;
        }
        Surroundings around = node.platform().surroundings(endpoint.place());
        if (around.equals(Surroundings.NONE)) { // nobody's routes
            open(endpoint);
            return endpoint;
        }
        if (around.namespace().equals(node.namespace())) {
            if (options.yieldsToRoutes()) {
                return endpoint; // which has the node's own way
            }
            throw new IllegalArgumentException(whose + " is in the network namespace of the node,"
                    + " whose own packets would come back to it: take its gateway away");
        }
        open(endpoint);
        return routed(endpoint, options.yieldsToRoutes(), around);
    }

    /** Gives a workload a way for its questions for names, which may go to any server, unless it has one. */
    private EndpointSpec asking(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        if (options.looseDevice().isPresent()) {
            return endpoint;
        }
        Surroundings around = node.platform().surroundings(endpoint.place());
        boolean isNobodys =
                around.equals(Surroundings.NONE) || around.namespace().equals(node.namespace());
        return isNobodys ? endpoint : routed(endpoint, true, around);
    }

    private static EndpointSpec routed(EndpointSpec endpoint, boolean yields, Surroundings around) {
        EndpointSpec whole = endpoint;
        for (Cidr route : DefaultRoutes.missing(endpoint, yields, around.hasIpv4Route(), around.hasIpv6Route())) {
            whole = whole.route(route.toString());
        }
        return whole;
    }

    private void open(EndpointSpec endpoint) throws IOException {
        node.change(() -> {
            network.requireOpen();
            NetworkGateway there = gateway == null ? open() : gateway;
            gateway = there;
            guests.add(endpoint.name());
            there.admit(endpoint.addresses());
        });
    }

    private NetworkGateway open() throws IOException {
        NetworkGateway opened =
                node.gateway().open(network.spec().name(), network.mtu(), node.hostSockets(), node.bufferBudget());
        try {
            node.devices()
                    .serve(
                            opened.device(),
                            opened.device().name(),
                            network.vni().value());
        } catch (IOException | RuntimeException e) {
            opened.device().close();
            throw e;
        }
        for (IpAddress any : ANY) {
            var route = new Route.Local(opened.device(), MacAddress.ofEndpoint(any.low()));
            node.route(table -> table.putRoute(network.vni(), any, route));
        }
        return opened;
    }

    /** An endpoint is detached, or was not attached after all. Ends what it has open outside. */
    void dismiss(EndpointSpec endpoint) throws IOException {
        node.change(() -> {
            NetworkGateway there = gateway;
            if (there == null || !guests.remove(endpoint.name())) {
                return;
            }
            there.dismiss(endpoint.addresses());
            if (guests.isEmpty()) {
                gateway = null;
                for (IpAddress any : ANY) {
                    node.route(table -> table.removeRoute(network.vni(), any));
                }
                node.publishRoutes(); // before the device goes, which workers reach by them
                node.devices().release(there.device());
            }
        });
    }
}
