package io.dunlin.node.reconcile;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.RemoteSpec;
import io.dunlin.node.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of one network: its local and remote endpoints, its services, and their published ports.
 *
 * @param hasGateway whether local endpoints use the node as their egress gateway, unless they already have a default
 *     route or override this setting
 */
public record DesiredNetwork(
        Origin origin,
        NetworkSpec spec,
        NetworkOptions networkOptions,
        boolean hasGateway,
        List<Endpoint> endpoints,
        List<Remote> remotes,
        List<Service> services,
        List<Port> ports) {
    public DesiredNetwork {
        endpoints = List.copyOf(endpoints);
        remotes = List.copyOf(remotes);
        services = List.copyOf(services);
        ports = List.copyOf(ports);
    }

    public static DesiredNetwork empty(Origin origin, NetworkSpec spec) {
        return empty(origin, spec, NetworkOptions.DEFAULT);
    }

    public static DesiredNetwork empty(Origin origin, NetworkSpec spec, NetworkOptions options) {
        return new DesiredNetwork(origin, spec, options, false, List.of(), List.of(), List.of(), List.of());
    }

    public String name() {
        return spec.name();
    }

    /** Returns the prefix for error messages, which says where the network was defined. */
    public String errorPrefix() {
        return origin.prefix();
    }

    /** Returns the effective attach options for an endpoint in this network. */
    public EndpointOptions options(Endpoint endpoint) {
        EndpointOptions options = endpoint.limits().labels(endpoint.labels());
        options = endpoint.outlivesNode() ? options.outlivingNode().tap().reachingHost() : options;
        Boolean hasOwn = endpoint.gateway();
        if (hasOwn != null) {
            return hasOwn ? options.gateway() : options;
        }
        return hasGateway ? options.gatewayUnlessRouted() : options;
    }

    /**
     * Returns the effective settings of an endpoint, service or port, without its {@link Origin}. The resource is
     * changed only if these settings change.
     */
    Object settings(Part part) {
        return part instanceof Endpoint endpoint
                ? new StateDiff.EndpointSettings(endpoint.spec(), options(endpoint), endpoint.services())
                : part.spec();
    }

    /** Returns the network's remote endpoints, local endpoints, services and published ports, in that order. */
    public List<Part> parts() {
        return Stream.<List<? extends Part>>of(remotes, endpoints, services, ports)
                .<Part>flatMap(List::stream)
                .toList();
    }

    public DesiredNetwork endpoints(List<Endpoint> endpoints) {
        return new DesiredNetwork(origin, spec, networkOptions, hasGateway, endpoints, remotes, services, ports);
    }

    public DesiredNetwork services(List<Service> services) {
        return new DesiredNetwork(origin, spec, networkOptions, hasGateway, endpoints, remotes, services, ports);
    }

    public DesiredNetwork ports(List<Port> ports) {
        return new DesiredNetwork(origin, spec, networkOptions, hasGateway, endpoints, remotes, services, ports);
    }

    public DesiredNetwork origin(Origin origin) {
        return new DesiredNetwork(origin, spec, networkOptions, hasGateway, endpoints, remotes, services, ports);
    }

    /** A resource within a network: a local or remote endpoint, a service or a published port. */
    public sealed interface Part {
        Origin origin();

        /**
         * Returns the resource's name. Names are case-insensitive. Within a network, endpoints (local and remote),
         * services and published ports each have a separate set of unique names.
         */
        String name();

        Record spec();

        /** Returns the prefix for error messages, which says where the resource was defined. */
        default String errorPrefix() {
            return origin().prefix();
        }
    }

    /**
     * An endpoint on this node.
     *
     * @param gateway whether the endpoint uses the node as its egress gateway, or null to use the network's setting
     * @param labels the labels that access rules can match, within the limits of {@link EndpointOptions#label}
     * @param outlivesNode whether it is a container, whose TAP device {@linkplain EndpointOptions#outlivingNode stays} while the
     *     node restarts, and which {@linkplain EndpointOptions#reachingHost reaches its host}
     * @param services all services that it is a backend of, or an empty list if its specification names the only one
     * @param limits the default options, with its egress rules and rates
     */
    public record Endpoint(
            Origin origin,
            EndpointSpec spec,
            @Nullable Boolean gateway,
            Map<String, String> labels,
            boolean outlivesNode,
            List<String> services,
            EndpointOptions limits)
            implements Part {
        public Endpoint {
            labels = EndpointOptions.DEFAULT.labels(labels).labels();
            services = List.copyOf(services);
        }

        public Endpoint(Origin origin, EndpointSpec spec, @Nullable Boolean gateway, Map<String, String> labels) {
            this(origin, spec, gateway, labels, false, List.of(), EndpointOptions.DEFAULT);
        }

        public Endpoint limits(EndpointOptions other) {
            return new Endpoint(origin, spec, gateway, labels, outlivesNode, services, other);
        }

        public Endpoint(Origin origin, EndpointSpec spec) {
            this(origin, spec, null, Map.of());
        }

        @Override
        public String name() {
            return spec.name();
        }
    }

    /** A statically configured endpoint on another host. */
    public record Remote(Origin origin, RemoteSpec spec) implements Part {
        @Override
        public String name() {
            return spec.name();
        }
    }

    /**
     * A service that this node defines in the network.
     *
     * @param aliases its additional DNS names, which can change without recreating the service
     * @param policy its access rules, which can also change without recreating it; see {@link AppliedPolicies}
     */
    public record Service(Origin origin, ServiceSpec spec, List<String> aliases, AccessPolicy policy) implements Part {
        public Service {
            aliases = List.copyOf(aliases);
        }

        public Service(Origin origin, ServiceSpec spec) {
            this(origin, spec, List.of(), AccessPolicy.OPEN);
        }

        public Service policy(AccessPolicy other) {
            return new Service(origin, spec, aliases, other);
        }

        @Override
        public String name() {
            return spec.name();
        }
    }

    /** A host port that forwards to a service in the network. */
    public record Port(Origin origin, Publication spec) implements Part {
        public Port(Origin origin, String service, PublishedPort port) {
            this(origin, new Publication(service, port));
        }

        @Override
        public String name() {
            PublishedPort port = spec.port();
            return (port.published() == 0 ? "for " + spec.service() + ":" + port.target() : port.published()) + "/"
                    + port.protocolName();
        }

        /**
         * Returns what identifies the port. For a swarm's port it includes the service, because the port of a removed
         * service keeps its connections while a successor listens on the same number.
         */
        String key() {
            if (origin.equals(Origin.SWARM)) {
                return name() + " of " + spec.service();
            }
            return isOnOneAddress() ? name() + " on " + spec.port().address() : name();
        }

        /** Returns whether two ports exclude each other. Host-mode ports on different addresses may share a number. */
        public boolean conflictsWith(Port other) {
            return name().equals(other.name())
                    && (!isOnOneAddress()
                            || !other.isOnOneAddress()
                            || Objects.equals(
                                    spec.port().address(), other.spec.port().address()));
        }

        private boolean isOnOneAddress() {
            return spec.port().isOnHost() && spec.port().address() != null;
        }
    }

    /** A published port and the name of its target service. */
    public record Publication(String service, PublishedPort port) {}
}
