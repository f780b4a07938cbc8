package io.dunlin.node.reconcile;

import io.dunlin.common.text.Excerpt;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of a running node: its networks, with their endpoints, services and published ports. Immutable:
 * each modifying method returns a copy that has been validated against the {@link Rules}.
 *
 * @param node the name of the node, for error messages
 */
public record DesiredState(String node, List<DesiredNetwork> networks, Rules rules) {
    /** Validates a desired state before it is applied. */
    public interface Rules {
        /**
         * Rules that accept every desired state. They are used when the state comes only from the swarm, whose managers
         * have already validated it.
         */
        Rules NONE = new Rules() {};

        /** Throws {@link RejectedStateException} if the networks are inconsistent. */
        default void check(List<DesiredNetwork> networks) {}

        /**
         * Returns an error message for each resource that passes validation but can never become ready. Commands that
         * would add such a resource are rejected.
         */
        default List<String> unsatisfiable(List<DesiredNetwork> networks) {
            return List.of();
        }
    }

    public DesiredState {
        networks = List.copyOf(networks);
    }

    /** Returns a copy of this desired state with the given networks, without validating it. */
    DesiredState networks(List<DesiredNetwork> others) {
        return new DesiredState(node, others, rules);
    }

    public Optional<DesiredNetwork> network(String name) {
        return networks().stream()
                .filter(network -> network.name().equals(name))
                .findFirst();
    }

    /**
     * Applies a reloaded configuration file. Resources defined by the previous file are replaced. Resources created by
     * commands or by the swarm are kept, unless the new file defines a resource with the same name. A network that was
     * removed from the file is kept if commands have created resources in it.
     *
     * @throws RejectedStateException if the file conflicts with the remaining resources
     */
    public DesiredState reload(List<DesiredNetwork> file) {
        var before = new LinkedHashMap<String, DesiredNetwork>();
        networks().forEach(network -> before.put(network.name(), network));
        var networks = new ArrayList<DesiredNetwork>();
        for (DesiredNetwork network : file) {
            DesiredNetwork previous = before.remove(network.name());
            networks.add(previous == null ? network : withOtherSources(network, previous));
        }
        before.values().stream().flatMap(DesiredState::remainder).forEach(networks::add);
        return validated(networks);
    }

    private static DesiredNetwork withOtherSources(DesiredNetwork inFile, DesiredNetwork before) {
        List<? extends DesiredNetwork.Part> attached = Stream.concat(
                        inFile.endpoints().stream(), inFile.remotes().stream())
                .toList();
        return inFile.endpoints(concat(inFile.endpoints(), surviving(before.endpoints(), attached)))
                .services(concat(inFile.services(), surviving(before.services(), inFile.services())))
                .ports(concat(inFile.ports(), surviving(before.ports(), inFile.ports())));
    }

    /** Returns the parts that came from other sources, and whose names the new file does not define. */
    private static <T extends DesiredNetwork.Part> Stream<T> surviving(
            List<T> before, List<? extends DesiredNetwork.Part> inFile) {
        Set<String> defined = inFile.stream().map(DesiredState::lowerCaseName).collect(Collectors.toSet());
        return notFromFile(before).filter(each -> !defined.contains(lowerCaseName(each)));
    }

    /**
     * Returns what remains of a network that is not in the reloaded configuration file. Only the resources created by
     * commands or by the swarm are kept. Returns an empty stream if the network is no longer needed.
     */
    private static Stream<DesiredNetwork> remainder(DesiredNetwork before) {
        boolean isFromSwarm = before.origin().equals(Origin.SWARM);
        var network = new DesiredNetwork(
                isFromSwarm ? before.origin() : Origin.COMMAND,
                before.spec(),
                before.networkOptions(),
                before.hasGateway(),
                notFromFile(before.endpoints()).toList(),
                List.of(),
                notFromFile(before.services()).toList(),
                notFromFile(before.ports()).toList());
        boolean isNeeded = isFromSwarm
                || before.origin().equals(Origin.COMMAND)
                || !network.endpoints().isEmpty()
                || !network.services().isEmpty();
        return isNeeded ? Stream.of(network) : Stream.empty();
    }

    private static <T extends DesiredNetwork.Part> Stream<T> notFromFile(List<T> parts) {
        return parts.stream().filter(part -> part.origin().source() != Origin.Source.FILE);
    }

    private static <T> List<T> concat(List<T> first, Stream<T> second) {
        return Stream.concat(first.stream(), second).toList();
    }

    /** Returns the name in lower case, because names are case-insensitive. */
    private static String lowerCaseName(DesiredNetwork.Part part) {
        return part.name().toLowerCase(Locale.ROOT);
    }

    /**
     * Adds an empty network.
     *
     * @throws RejectedStateException if it conflicts with the current state
     */
    public DesiredState create(NetworkSpec network) {
        return create(network, NetworkOptions.DEFAULT, false);
    }

    /**
     * Adds an empty network with the given options, and optionally with an egress gateway.
     *
     * @param hasGateway whether the network's local endpoints use the node as their egress gateway by default
     */
    public DesiredState create(NetworkSpec network, NetworkOptions options, boolean hasGateway) {
        var created = new DesiredNetwork(
                Origin.COMMAND, network, options, hasGateway, List.of(), List.of(), List.of(), List.of());
        return validatedCommand(concat(networks(), Stream.of(created)));
    }

    /**
     * Adds a network together with its endpoints, services and published ports.
     *
     * @throws RejectedStateException if the network conflicts with the current state
     */
    public DesiredState with(DesiredNetwork network) {
        return validated(concat(networks(), Stream.of(network)));
    }

    /**
     * Replaces the swarm's services and published ports. They override services and ports with the same name that were
     * defined by the configuration file or by commands.
     *
     * @param services the swarm's services, keyed by network name
     */
    public DesiredState withSwarmServices(Map<String, List<OfferedService>> services) {
        return validated(new SwarmServiceMerge(services).applyTo(networks()));
    }

    /**
     * Removes all services, published ports and networks that came from the swarm, except for networks that still have
     * endpoints. If the node joins another swarm, that swarm supplies its own resources.
     */
    public DesiredState withoutSwarm() {
        return withSwarmServices(Map.of());
    }

    /** Marks a network so that it is retained even if the swarm publishes no ports in it. */
    public DesiredState retaining(String network) {
        return networks(changed(network, existing -> existing.origin(Origin.COMMAND)));
    }

    /**
     * Removes a network.
     *
     * @throws RejectedStateException if the network does not exist or has endpoints
     */
    public DesiredState remove(String network) {
        DesiredNetwork existing = require(
                network, "; a network ends when the last node that has it removes it, so run the command there");
        if (!existing.endpoints().isEmpty()) {
            throw new RejectedStateException("network \"" + network + "\" still has endpoints on this node: "
                    + existing.endpoints().stream()
                            .map(DesiredNetwork.Part::name)
                            .collect(Collectors.joining(", "))
                    + " (detach them with overlay-node endpoint detach)");
        }
        return validated(
                networks().stream().filter(each -> !each.name().equals(network)).toList());
    }

    /** Removes a network that a command or the swarm has added, unless it has endpoints or published ports. */
    public DesiredState release(String network) {
        boolean isUsed = network(network)
                .filter(existing -> List.of(Origin.COMMAND, Origin.SWARM).contains(existing.origin())
                        && existing.endpoints().isEmpty())
                .isEmpty();
        if (isUsed) {
            return this;
        }
        return require(network).ports().isEmpty()
                ? remove(network)
                : validated(changed(network, existing -> existing.origin(Origin.SWARM)));
    }

    /**
     * Adds an endpoint.
     *
     * @throws RejectedStateException if the network does not exist, or the endpoint conflicts with it
     */
    public DesiredState attach(String network, EndpointSpec endpoint) {
        return attach(network, endpoint, null);
    }

    /**
     * Adds an endpoint with its own egress gateway setting.
     *
     * @param gateway whether the endpoint uses the node as its egress gateway, or null to use the network's setting
     */
    public DesiredState attach(String network, EndpointSpec endpoint, @Nullable Boolean gateway) {
        return attach(network, new DesiredNetwork.Endpoint(Origin.COMMAND, endpoint, gateway, Map.of()));
    }

    /** Adds an endpoint with all of its settings. */
    public DesiredState attach(String network, DesiredNetwork.Endpoint attached) {
        var _ = require(
                network, "; run \"overlay-node network create " + network + "\" on this node to join or create it");
        return validatedCommand(
                changed(network, existing -> existing.endpoints(concat(existing.endpoints(), Stream.of(attached)))));
    }

    /**
     * Removes an endpoint.
     *
     * @throws RejectedStateException if the endpoint does not exist
     */
    public DesiredState detach(String network, String endpoint) {
        return validated(changed(
                network, existing -> existing.endpoints(without(endpoint, existing.endpoints(), "endpoint", network))));
    }

    /**
     * Adds a service.
     *
     * @param published the service's published ports
     * @throws RejectedStateException if the network does not exist, or the service conflicts with it
     */
    public DesiredState offer(String network, ServiceSpec service, List<PublishedPort> published) {
        return validatedCommand(changed(
                network,
                existing -> existing.services(concat(
                                existing.services(), Stream.of(new DesiredNetwork.Service(Origin.COMMAND, service))))
                        .ports(concat(existing.ports(), ports(service.name(), published)))));
    }

    private static Stream<DesiredNetwork.Port> ports(String service, List<PublishedPort> published) {
        return published.stream().map(port -> new DesiredNetwork.Port(Origin.COMMAND, service, port));
    }

    /**
     * Replaces the published ports of a service.
     *
     * @throws RejectedStateException if the network does not exist, or another service uses one of the ports
     */
    public DesiredState publish(String network, String service, List<PublishedPort> published) {
        return validatedCommand(changed(
                network,
                existing ->
                        existing.ports(concat(withoutPorts(existing, service).ports(), ports(service, published)))));
    }

    /**
     * Records the access policy that a command has given a service, so that the next reload restores the file's.
     * Does nothing unless the file has rules for the service, because a reload must not remove a command's rules.
     */
    public DesiredState restrict(String network, String service, AccessPolicy policy) {
        if (!offers(network, service)) {
            return this;
        }
        return networks(changed(
                network,
                existing -> existing.services(existing.services().stream()
                        .map(each -> each.name().equalsIgnoreCase(service)
                                        && !each.policy().isOpen()
                                ? each.policy(policy)
                                : each)
                        .toList())));
    }

    public List<PublishedPort> published(String network, String service) {
        return network(network).stream()
                .flatMap(existing -> existing.ports().stream())
                .filter(port -> port.spec().service().equalsIgnoreCase(service))
                .map(port -> port.spec().port())
                .toList();
    }

    private static DesiredNetwork withoutPorts(DesiredNetwork network, String service) {
        return network.ports(network.ports().stream()
                .filter(port -> !port.spec().service().equalsIgnoreCase(service))
                .toList());
    }

    public boolean offers(String network, String service) {
        return network(network).stream()
                .flatMap(existing -> existing.services().stream())
                .anyMatch(each -> each.name().equalsIgnoreCase(service));
    }

    /**
     * Removes a service and its published ports.
     *
     * @throws RejectedStateException if the service does not exist
     */
    public DesiredState withdraw(String network, String service) {
        return validated(changed(
                network,
                existing -> withoutPorts(existing, service)
                        .services(without(service, existing.services(), "service", network))));
    }

    private static <T extends DesiredNetwork.Part> List<T> without(
            String name, List<T> parts, String kind, String network) {
        List<T> remaining = parts.stream()
                .filter(part -> !part.name().equalsIgnoreCase(name))
                .toList();
        if (remaining.size() == parts.size()) {
            throw new RejectedStateException(
                    "network \"" + network + "\" has no " + kind + " \"" + Excerpt.of(name) + "\" on this node: it has "
                            + parts.stream().map(DesiredNetwork.Part::name).toList());
        }
        return remaining;
    }

    private List<DesiredNetwork> changed(String name, UnaryOperator<DesiredNetwork> change) {
        require(name);
        return networks().stream()
                .map(each -> each.name().equals(name) ? change.apply(each) : each)
                .toList();
    }

    private DesiredNetwork require(String name) {
        return require(name, "");
    }

    private DesiredNetwork require(String name, String remedy) {
        return network(name)
                .orElseThrow(() -> new RejectedStateException(
                        "node \"" + node + "\" is not attached to network \"" + Excerpt.of(name)
                                + "\": its networks are "
                                + networks().stream().map(DesiredNetwork::name).toList() + remedy));
    }

    /**
     * Validates a change requested by a command. Error messages omit the "created by a command" prefix, which would be
     * redundant for the user who ran the command.
     */
    private DesiredState validatedCommand(List<DesiredNetwork> networks) {
        try {
            DesiredState after = validated(networks);
            var unsatisfiable = new ArrayList<>(rules.unsatisfiable(after.networks()));
            unsatisfiable.removeAll(
                    rules.unsatisfiable(networks())); // ignore problems that existed before this command
            if (!unsatisfiable.isEmpty()) {
                throw new RejectedStateException(unsatisfiable.getFirst());
            }
            return after;
        } catch (RejectedStateException e) {
            throw withoutCommandPrefix(e);
        }
    }

    /**
     * Strips the "created by a command" prefix from the exception's message, so that it can be shown to the user who
     * ran the command.
     */
    public static RejectedStateException withoutCommandPrefix(RejectedStateException rejection) {
        String message = String.valueOf(rejection.getMessage());
        String prefix = Origin.COMMAND.prefix();
        return message.startsWith(prefix)
                ? new RejectedStateException(message.substring(prefix.length()), rejection)
                : rejection;
    }

    private DesiredState validated(List<DesiredNetwork> networks) {
        rules.check(networks);
        return networks(networks);
    }
}
