package io.dunlin.daemon.desired;

import io.dunlin.daemon.config.DeadEnds;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.config.PlanCheck;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.overlay.OfferedService;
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
 * The networks that a running node is to have, with their endpoints and services, as its file and commands ask for them. Immutable: each method returns a
 * changed copy, which has passed the same checks as a file.
 *
 * @param plan the node as it was started, and the networks that are wanted now
 */
public record DesiredState(NodePlan plan) {
    /** Stands where the place in the file does, for what a command asked for. */
    static final String BY_COMMAND = "made by a command: ";

    public List<NodePlan.Network> networks() {
        return plan.networks();
    }

    /** Whether a command asked for it, and not the file. */
    public static boolean isByCommand(String place) {
        return place.equals(BY_COMMAND);
    }

    public Optional<NodePlan.Network> network(String name) {
        return networks().stream()
                .filter(network -> network.name().equals(name))
                .findFirst();
    }

    /**
     * Wants what a file says now, and still what commands made. What both name is the file's from now on. A network that the file has no more stays for
     * what commands made in it.
     *
     * @throws BadInput the file is another node's, or does not go with what commands made
     */
    public DesiredState reload(NodePlan file) {
        String name = file.node().name();
        if (!name.equals(plan.node().name())) {
            throw new BadInput(file.place() + "node \"" + name + "\" is another one than \""
                    + plan.node().name() + "\", which runs: give that name back, or stop the node and start it anew");
        }
        var before = new LinkedHashMap<String, NodePlan.Network>();
        networks().forEach(network -> before.put(network.name(), network));
        var networks = new ArrayList<NodePlan.Network>();
        for (NodePlan.Network network : file.networks()) {
            NodePlan.Network was = before.remove(network.name());
            networks.add(was == null ? network : withCommands(network, was));
        }
        before.values().stream().flatMap(DesiredState::leftBehind).forEach(networks::add);
        try {
            return checked(networks);
        } catch (BadInput e) {
            throw new BadInput(
                    e.getMessage()
                            + " (overlay-node endpoint detach, network rm and service rm take away what commands made)",
                    e);
        }
    }

    private static NodePlan.Network withCommands(NodePlan.Network inFile, NodePlan.Network before) {
        Set<String> attached = Stream.concat(inFile.endpoints().stream(), inFile.remotes().stream())
                .map(DesiredState::folded)
                .collect(Collectors.toSet());
        Set<String> offered =
                inFile.services().stream().map(DesiredState::folded).collect(Collectors.toSet());
        Set<String> published =
                inFile.ports().stream().map(DesiredState::folded).collect(Collectors.toSet());
        return inFile.endpoints(joined(
                        inFile.endpoints(),
                        byCommand(before.endpoints()).filter(each -> !attached.contains(folded(each)))))
                .services(joined(
                        inFile.services(),
                        byCommand(before.services()).filter(each -> !offered.contains(folded(each)))))
                .ports(joined(
                        inFile.ports(), byCommand(before.ports()).filter(each -> !published.contains(folded(each)))));
    }

    /** Keeps what commands made in a network that the file does not have; nothing if they made nothing. */
    private static Stream<NodePlan.Network> leftBehind(NodePlan.Network before) {
        boolean isOfSwarm = before.place().equals(OfSwarm.PLACE);
        var network = new NodePlan.Network(
                isOfSwarm ? before.place() : BY_COMMAND,
                before.spec(),
                before.hasGateway(),
                byCommand(before.endpoints()).toList(),
                List.of(),
                byCommand(before.services()).toList(),
                byCommand(before.ports()).toList());
        boolean isWanted = isOfSwarm
                || isByCommand(before.place())
                || !network.endpoints().isEmpty()
                || !network.services().isEmpty();
        return isWanted ? Stream.of(network) : Stream.empty();
    }

    private static <T extends NodePlan.Part> Stream<T> byCommand(List<T> parts) {
        return parts.stream()
                .filter(part -> isByCommand(part.place()) || part.place().equals(OfSwarm.PLACE));
    }

    private static <T> List<T> joined(List<T> first, Stream<T> second) {
        return Stream.concat(first.stream(), second).toList();
    }

    /** Names are unique without regard to case. */
    private static String folded(NodePlan.Part part) {
        return part.name().toLowerCase(Locale.ROOT);
    }

    /** What the file has changed that only a restart brings, by its keys. */
    public List<String> needsRestart(NodePlan file) {
        Map<String, String> now = plan.settings();
        return Stream.concat(now.keySet().stream(), file.settings().keySet().stream())
                .distinct()
                .filter(key -> !now.getOrDefault(key, "").equals(file.settings().getOrDefault(key, "")))
                .sorted()
                .toList();
    }

    /**
     * Wants a further network.
     *
     * @throws BadInput it cannot be made beside what there is
     */
    public DesiredState create(NetworkSpec network) {
        return create(network, false);
    }

    /**
     * The same.
     *
     * @param hasGateway as of {@link NodePlan.Network}
     */
    public DesiredState create(NetworkSpec network, boolean hasGateway) {
        var created = new NodePlan.Network(BY_COMMAND, network, hasGateway, List.of(), List.of(), List.of(), List.of());
        return asked(joined(networks(), Stream.of(created)));
    }

    /**
     * Wants a further network, with all that a file has in it.
     *
     * @throws BadInput it does not go with what there is
     */
    public DesiredState with(NodePlan.Network network) {
        return checked(joined(networks(), Stream.of(network)));
    }

    /**
     * Wants the services that the node's swarm has now and the ports that lead to them, and no more those that it had. What a file or a command has under such a name is passed over.
     *
     * @param services by network
     */
    public DesiredState ofSwarm(Map<String, List<OfferedService>> services) {
        return checked(new OfSwarm(services).in(networks()));
    }

    /** Wants no more what the node's swarm had, but for networks that endpoints are in: the next swarm, or the same, says it anew. */
    public DesiredState withoutSwarm() {
        return ofSwarm(Map.of());
    }

    /** Returns the same with a network that stays also without ports of the swarm. */
    DesiredState staying(String network) {
        return new DesiredState(plan.networks(changed(network, there -> there.place(BY_COMMAND))));
    }

    /**
     * Wants a network no more.
     *
     * @throws BadInput there is no such network, or it has endpoints
     */
    public DesiredState remove(String network) {
        NodePlan.Network there = require(network);
        if (!there.endpoints().isEmpty()) {
            throw new BadInput("network \"" + network + "\" has endpoints here: "
                    + there.endpoints().stream().map(NodePlan.Part::name).collect(Collectors.joining(", "))
                    + " (overlay-node endpoint detach takes them away)");
        }
        return checked(
                networks().stream().filter(each -> !each.name().equals(network)).toList());
    }

    /** Wants a network no more that a command asked for and that has no endpoint, unless its swarm publishes services there. */
    public DesiredState release(String network) {
        boolean isUsed = network(network)
                .filter(there -> isByCommand(there.place()) && there.endpoints().isEmpty())
                .isEmpty();
        if (isUsed) {
            return this;
        }
        return require(network).ports().isEmpty()
                ? remove(network)
                : checked(changed(network, there -> there.place(OfSwarm.PLACE)));
    }

    /**
     * Wants a further endpoint.
     *
     * @throws BadInput there is no such network, or the endpoint does not fit into it
     */
    public DesiredState attach(String network, EndpointSpec endpoint) {
        return attach(network, endpoint, null);
    }

    /**
     * The same.
     *
     * @param gateway as of {@link NodePlan.Endpoint}
     */
    public DesiredState attach(String network, EndpointSpec endpoint, @Nullable Boolean gateway) {
        var attached = new NodePlan.Endpoint(BY_COMMAND, endpoint, gateway);
        return asked(changed(network, there -> there.endpoints(joined(there.endpoints(), Stream.of(attached)))));
    }

    /**
     * Wants an endpoint no more.
     *
     * @throws BadInput there is no such endpoint
     */
    public DesiredState detach(String network, String endpoint) {
        return checked(
                changed(network, there -> there.endpoints(without(endpoint, there.endpoints(), "endpoint", network))));
    }

    /**
     * Wants a further service.
     *
     * @param published the host's ports that lead to it
     * @throws BadInput there is no such network, or the service does not fit into it
     */
    public DesiredState offer(String network, ServiceSpec service, List<PublishedPort> published) {
        return asked(changed(
                network,
                there -> there.services(joined(there.services(), Stream.of(new NodePlan.Service(BY_COMMAND, service))))
                        .ports(joined(there.ports(), ports(service.name(), published)))));
    }

    private static Stream<NodePlan.Port> ports(String service, List<PublishedPort> published) {
        return published.stream().map(port -> new NodePlan.Port(BY_COMMAND, service, port));
    }

    /**
     * Wants these ports of the host to lead to a service, and no others.
     *
     * @throws BadInput there is no such network, or a port is another service's
     */
    public DesiredState publish(String network, String service, List<PublishedPort> published) {
        return asked(changed(
                network,
                there -> there.ports(joined(withoutPorts(there, service).ports(), ports(service, published)))));
    }

    /** The host's ports that are wanted to lead to a service. */
    public List<PublishedPort> published(String network, String service) {
        return network(network).stream()
                .flatMap(there -> there.ports().stream())
                .filter(port -> port.spec().service().equalsIgnoreCase(service))
                .map(port -> port.spec().port())
                .toList();
    }

    private static NodePlan.Network withoutPorts(NodePlan.Network network, String service) {
        return network.ports(network.ports().stream()
                .filter(port -> !port.spec().service().equalsIgnoreCase(service))
                .toList());
    }

    /** Whether a service is wanted. */
    public boolean offers(String network, String service) {
        return network(network).stream()
                .flatMap(there -> there.services().stream())
                .anyMatch(each -> each.name().equalsIgnoreCase(service));
    }

    /**
     * Wants a service no more.
     *
     * @throws BadInput there is no such service
     */
    public DesiredState withdraw(String network, String service) {
        return checked(changed(
                network,
                there ->
                        withoutPorts(there, service).services(without(service, there.services(), "service", network))));
    }

    private static <T extends NodePlan.Part> List<T> without(String name, List<T> parts, String kind, String network) {
        List<T> left = parts.stream()
                .filter(part -> !part.name().equalsIgnoreCase(name))
                .toList();
        if (left.size() == parts.size()) {
            throw new BadInput("network \"" + network + "\" has no " + kind + " \"" + name + "\" on this node: it has "
                    + parts.stream().map(NodePlan.Part::name).toList());
        }
        return left;
    }

    private List<NodePlan.Network> changed(String name, UnaryOperator<NodePlan.Network> change) {
        require(name);
        return networks().stream()
                .map(each -> each.name().equals(name) ? change.apply(each) : each)
                .toList();
    }

    private NodePlan.Network require(String name) {
        return network(name)
                .orElseThrow(() -> new BadInput("node \"" + plan.node().name() + "\" is not part of network \"" + name
                        + "\": it is of "
                        + networks().stream().map(NodePlan.Network::name).toList()));
    }

    /** Checks a change that a command asks for. A refusal does not tell the person who typed the command that it was one. */
    private DesiredState asked(List<NodePlan.Network> networks) {
        try {
            DesiredState after = checked(networks);
            var deadEnds = new ArrayList<>(DeadEnds.ofNetworks(after.plan()));
            deadEnds.removeAll(DeadEnds.ofNetworks(plan)); // those of the file are not this command's fault
            if (!deadEnds.isEmpty()) {
                throw new BadInput(deadEnds.getFirst());
            }
            return after;
        } catch (BadInput e) {
            throw toCommand(e);
        }
    }

    /** The same refusal for whoever gave the command, and knows that it is one. */
    public static BadInput toCommand(BadInput refusal) {
        String message = String.valueOf(refusal.getMessage());
        return message.startsWith(BY_COMMAND) ? new BadInput(message.substring(BY_COMMAND.length()), refusal) : refusal;
    }

    private DesiredState checked(List<NodePlan.Network> networks) {
        NodePlan changed = plan.networks(networks);
        PlanCheck.check(changed);
        return new DesiredState(changed);
    }
}
