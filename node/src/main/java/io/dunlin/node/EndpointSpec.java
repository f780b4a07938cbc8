package io.dunlin.node;

import io.dunlin.common.text.Excerpt;
import io.dunlin.lb.Backend;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The specification of an endpoint on this node: one attachment of a workload to a network. Immutable; each setter
 * returns a modified copy.
 *
 * @param name the endpoint's name, unique within its network
 * @param addresses the addresses from the network's subnets, at most one per IP version. If empty, the node
 *     allocates one from each subnet
 * @param device the name of the interface in the workload's namespace, 1 to 15 characters
 * @param place the location of the endpoint's device
 * @param routes additional destinations to route through the interface; the network's own subnets are always routed
 * @param service the name of the service that the endpoint is a backend of, or null for none. The service need not
 *     exist yet
 * @param weight the endpoint's share of new flows relative to the service's other backends, 1 to
 *     {@value Backend#MAX_WEIGHT}
 */
public record EndpointSpec(
        String name,
        List<IpAddress> addresses,
        String device,
        Place place,
        List<Cidr> routes,
        @Nullable String service,
        int weight) {
    /** The default name of the interface. */
    public static final String DEFAULT_DEVICE = "dunlin0";

    /**
     * The location of an endpoint's device: either in a network namespace, or in memory within the embedding
     * application.
     */
    public sealed interface Place {
        /** A TUN device in the network namespace at the given path, such as {@code /run/netns/web1}. */
        record NamespacePath(Path path) implements Place {}

        /** A TUN device in the network namespace of a process. */
        record NamespacePid(long pid) implements Place {}

        /** A TUN device in the node's own network namespace. */
        record OwnNamespace() implements Place {}

        /**
         * An in-memory device instead of a TUN device. The embedding application reads and writes the IP packets.
         * Requires no privileges.
         *
         * @param hasSockets whether a socket stack reads and writes the packets from the start
         */
        record InMemory(boolean hasSockets) implements Place {}
    }

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public EndpointSpec {
        LegalName.check("endpoint", name);
        Objects.requireNonNull(place, "place");
        addresses = List.copyOf(addresses);
        routes = List.copyOf(routes);
        if (!device.matches("[^\\s/:]{1,15}") || device.equals(".") || device.equals("..")) {
            throw new IllegalArgumentException("endpoint \"" + name + "\": invalid device name \"" + Excerpt.of(device)
                    + "\": expected 1 to 15 characters without spaces, slashes or colons");
        }
        if (addresses.size() > 2
                || addresses.size() == 2
                        && addresses.get(0).isIpv4() == addresses.get(1).isIpv4()) {
            throw new IllegalArgumentException("endpoint \"" + name + "\": invalid addresses " + addresses
                    + ": expected at most one of each IP version");
        }
        if (service != null) {
            LegalName.check("service", service);
        }
        if (weight < 1 || weight > Backend.MAX_WEIGHT) {
            throw new IllegalArgumentException(
                    "endpoint \"" + name + "\": invalid weight " + weight + ": expected 1 to " + Backend.MAX_WEIGHT);
        }
    }

    /**
     * Returns a specification for a TUN device in the node's own network namespace, with automatically allocated
     * addresses.
     */
    public static EndpointSpec named(String name) {
        return new EndpointSpec(name, List.of(), DEFAULT_DEVICE, new Place.OwnNamespace(), List.of(), null, 1);
    }

    /** Adds a static IP address to the endpoint. */
    public EndpointSpec address(String address) {
        var all = new ArrayList<>(addresses);
        all.add(IpAddress.parse(address));
        return new EndpointSpec(name, all, device, place, routes, service, weight);
    }

    /** Sets the name of the interface in the workload's namespace. */
    public EndpointSpec device(String device) {
        return new EndpointSpec(name, addresses, device, place, routes, service, weight);
    }

    /** Places the endpoint's TUN device in the network namespace at {@code path}. */
    public EndpointSpec namespace(String path) {
        return new EndpointSpec(
                name, addresses, device, new Place.NamespacePath(Path.of(path)), routes, service, weight);
    }

    /** Places the endpoint's TUN device in the network namespace of the process {@code pid}. */
    public EndpointSpec pid(long pid) {
        return new EndpointSpec(name, addresses, device, new Place.NamespacePid(pid), routes, service, weight);
    }

    /**
     * Selects an in-memory device instead of a TUN device. The embedding application reads and writes IP packets
     * through {@link Endpoint#packets}.
     */
    public EndpointSpec inMemory() {
        return new EndpointSpec(name, addresses, device, new Place.InMemory(false), routes, service, weight);
    }

    /**
     * Selects user-space sockets instead of a TUN device. The embedding application connects and listens through
     * {@link Endpoint#socketFactory} and {@link Endpoint#serverSocketFactory}. Unlike with {@link #inMemory}, the
     * socket stack starts as soon as the endpoint is attached. Connections to a port without a listener are therefore
     * refused, instead of having their packets queued.
     */
    public EndpointSpec sockets() {
        return new EndpointSpec(name, addresses, device, new Place.InMemory(true), routes, service, weight);
    }

    boolean isForSockets() {
        return place instanceof Place.InMemory memory && memory.hasSockets();
    }

    /** Makes the endpoint a backend of the given service. */
    public EndpointSpec service(String service) {
        return new EndpointSpec(name, addresses, device, place, routes, service, weight);
    }

    /**
     * Sets the load-balancing weight. New flows are distributed among a service's backends in proportion to their
     * weights.
     */
    public EndpointSpec weight(int weight) {
        return new EndpointSpec(name, addresses, device, place, routes, service, weight);
    }

    /** Adds a route through the interface, such as {@code 0.0.0.0/0}. */
    public EndpointSpec route(String cidr) {
        var all = new ArrayList<>(routes);
        all.add(Cidr.parse(cidr));
        return new EndpointSpec(name, addresses, device, place, all, service, weight);
    }
}
