package io.dunlin.daemon.config;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NamesConfig;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.RemoteSpec;
import io.dunlin.node.ServiceSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a node's file asks for. Each part carries the place it was read from, to begin a message about it with.
 *
 * @param settings everything in the file but its networks, as text by its key, such as {@code dataPath.port}: what only a restart can change
 * @param associations those that are configured by hand; whoever runs the plan wipes their keys at the end
 * @param control path of the control socket, where the file names one
 * @param notes what the user should know and the node can do without, each a line
 * @param docker the run-time directory of Docker's daemon that the node serves; empty: it serves none
 */
public record NodePlan(
        String place,
        Map<String, String> settings,
        NodeConfig node,
        NodeOptions options,
        Optional<Path> control,
        SecurityAssociations associations,
        List<Network> networks,
        List<String> notes,
        Optional<Path> docker) {
    /** A node that does not serve Docker. */
    public NodePlan(
            String place,
            Map<String, String> settings,
            NodeConfig node,
            NodeOptions options,
            Optional<Path> control,
            SecurityAssociations associations,
            List<Network> networks,
            List<String> notes) {
        this(place, settings, node, options, control, associations, networks, notes, Optional.empty());
    }

    public NodePlan {
        settings = Map.copyOf(settings);
        notes = List.copyOf(notes);
        networks = List.copyOf(networks);
    }

    /** The interface whose address the node is to have, where the file names one. */
    public Optional<String> device() {
        return Optional.ofNullable(settings.get("dataPath.address")).filter(InterfaceAddress::isName);
    }

    /** Where the node's metrics are to be read, if the file says so. */
    public Optional<HostPort> metrics() {
        return Optional.ofNullable(settings.get("metrics")).map(ListenAddress::parse);
    }

    /** Where the page about the node is to be seen, if the file says so. */
    public Optional<HostPort> ui() {
        return Optional.ofNullable(settings.get("ui")).map(ListenAddress::parse);
    }

    /** With other pools. */
    public NodePlan pools(PoolsConfig pools) {
        return new NodePlan(
                place, settings, node.pools(pools), options, control, associations, networks, notes, docker);
    }

    /** With other names. */
    public NodePlan names(NamesConfig names) {
        return new NodePlan(
                place, settings, node.names(names), options, control, associations, networks, notes, docker);
    }

    /** Serving Docker's daemon with this run-time directory. */
    public NodePlan docker(Path run) {
        return new NodePlan(place, settings, node, options, control, associations, networks, notes, Optional.of(run));
    }

    /** With other networks. */
    public NodePlan networks(List<Network> networks) {
        return new NodePlan(place, settings, node, options, control, associations, networks, notes, docker);
    }

    /**
     * A network with what is attached to it here and elsewhere, the services it is to have, and the host's ports that lead to them.
     *
     * @param hasGateway whether its endpoints here reach the outside through the node, unless they have a way already or say otherwise
     */
    public record Network(
            String place,
            NetworkSpec spec,
            boolean hasGateway,
            List<Endpoint> endpoints,
            List<Remote> remotes,
            List<Service> services,
            List<Port> ports) {
        public Network {
            ports = List.copyOf(ports);
            services = List.copyOf(services);
            endpoints = List.copyOf(endpoints);
            remotes = List.copyOf(remotes);
        }

        /** What an endpoint of this network is attached with. */
        public EndpointOptions options(Endpoint endpoint) {
            Boolean hasOwn = endpoint.gateway();
            if (hasOwn != null) {
                return hasOwn ? EndpointOptions.DEFAULT.gateway() : EndpointOptions.DEFAULT;
            }
            return hasGateway ? EndpointOptions.DEFAULT.gatewayUnlessRouted() : EndpointOptions.DEFAULT;
        }

        /** The settings of a part alone: one that has the same ones needs no change, wherever it stands in the file. */
        public Object settings(Part part) {
            return part instanceof Endpoint endpoint ? List.of(part.spec(), options(endpoint)) : part.spec();
        }

        public String name() {
            return spec.name();
        }

        /** One with nothing in it. */
        public static Network empty(String place, NetworkSpec spec) {
            return new Network(place, spec, false, List.of(), List.of(), List.of(), List.of());
        }

        /** All that is in it: remotes, endpoints, services, ports. */
        public List<Part> parts() {
            return Stream.<List<? extends Part>>of(remotes, endpoints, services, ports)
                    .<Part>flatMap(List::stream)
                    .toList();
        }

        /** With other endpoints here. */
        public Network endpoints(List<Endpoint> endpoints) {
            return new Network(place, spec, hasGateway, endpoints, remotes, services, ports);
        }

        /** With other services. */
        public Network services(List<Service> services) {
            return new Network(place, spec, hasGateway, endpoints, remotes, services, ports);
        }

        /** With other ports. */
        public Network ports(List<Port> ports) {
            return new Network(place, spec, hasGateway, endpoints, remotes, services, ports);
        }

        /** The same, asked for elsewhere. */
        public Network place(String place) {
            return new Network(place, spec, hasGateway, endpoints, remotes, services, ports);
        }
    }

    /** Something in a network. */
    public sealed interface Part {
        String place();

        /** Unique in the network among endpoints and remotes, among services, or among ports, without regard to case. */
        String name();

        Record spec();
    }

    /**
     * An endpoint here.
     *
     * @param gateway whether it reaches the outside through the node; null: as its network says
     */
    public record Endpoint(
            String place, EndpointSpec spec, @Nullable Boolean gateway) implements Part {
        /** One that does as its network says. */
        public Endpoint(String place, EndpointSpec spec) {
            this(place, spec, null);
        }

        @Override
        public String name() {
            return spec.name();
        }
    }

    public record Service(String place, ServiceSpec spec) implements Part {
        @Override
        public String name() {
            return spec.name();
        }
    }

    /** A port of this host that leads to a service of the network. */
    public record Port(String place, Publication spec) implements Part {
        public Port(String place, String service, PublishedPort port) {
            this(place, new Publication(service, port));
        }

        @Override
        public String name() {
            PublishedPort port = spec.port();
            return (port.published() == 0 ? "for " + spec.service() + ":" + port.target() : port.published()) + "/"
                    + port.protocolName();
        }
    }

    /**
     * What a port is for.
     *
     * @param service its name
     */
    public record Publication(String service, PublishedPort port) {}

    public record Remote(String place, RemoteSpec spec) implements Part {
        @Override
        public String name() {
            return spec.name();
        }
    }
}
