package io.dunlin.cluster.state;

import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.AddRoot;
import io.dunlin.cluster.state.Command.AddScopedNode;
import io.dunlin.cluster.state.Command.AddStatefulScopedNode;
import io.dunlin.cluster.state.Command.AddTemporaryNode;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.Certified;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.CreateSecret;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.CreateToken;
import io.dunlin.cluster.state.Command.Detach;
import io.dunlin.cluster.state.Command.InitSwarm;
import io.dunlin.cluster.state.Command.MoveToToken;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.RaiseLevel;
import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Command.RemoveRoot;
import io.dunlin.cluster.state.Command.RemoveSecret;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Command.ReplaceRoot;
import io.dunlin.cluster.state.Command.ReportCapacity;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.RotateToken;
import io.dunlin.cluster.state.Command.ScheduleKeys;
import io.dunlin.cluster.state.Command.SealSecretsKey;
import io.dunlin.cluster.state.Command.SetCertificateValidity;
import io.dunlin.cluster.state.Command.SetLevel;
import io.dunlin.cluster.state.Command.SetNode;
import io.dunlin.cluster.state.Command.SetRole;
import io.dunlin.cluster.state.Command.UpdateNode;
import io.dunlin.cluster.state.Command.UpdateSecret;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.ServiceEntry.Attachment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes each node's {@link NodeView}, and determines which views a command affects. Only the affected views are
 * recomputed, which matters when thousands of nodes are polling.
 */
public final class Views {
    private Views() {}

    /** Returns a node's current view. A node that is not a member gets only the swarm-wide fields. */
    public static NodeView of(ClusterState state, String node) {
        boolean isMember = state.node(node).isPresent();
        Optional<Scope> scope = state.scope(node);
        Set<String> published = state.services().stream()
                .filter(service -> isMember && scope.isEmpty() && isPublished(service))
                .map(ServiceEntry::network)
                .collect(Collectors.toSet());
        List<TaskEntry> tasks = state.tasksOn(node);
        Set<String> ofTasks = new HashSet<>();
        for (TaskEntry task : tasks) {
            state.service(task.service()).ifPresent(service -> ofTasks.add(service.network()));
            ofTasks.addAll(state.networksOf(task));
        }
        List<NetworkEntry> retired = retiredFor(state, node);
        List<NetworkEntry> networks = Stream.concat(
                        state.networks().stream()
                                .filter(network -> published.contains(network.id())
                                        || ofTasks.contains(network.id())
                                        || !state.endpoints(network.id(), node).isEmpty())
                                .filter(network -> retired.stream().noneMatch(network::hasNameOf)),
                        retired.stream())
                .toList();
        Set<String> visible = networks.stream().map(NetworkEntry::id).collect(Collectors.toSet());
        boolean isExtended = isMember && state.isExtended();
        return new NodeView(
                state.swarm(),
                state.node(node).map(NodeEntry::name).orElse(""),
                state.dataPathPort(),
                state.node(node).map(NodeEntry::raftId).orElse(0),
                state.nodes().stream()
                        .filter(each -> each.role() == Role.MANAGER)
                        .map(NodeEntry::id)
                        .toList(),
                state.roots(),
                state.removals(),
                state.removed(),
                state.keysDueMillis(),
                networks,
                networks.stream()
                        .flatMap(network -> state.endpoints(network.id(), node).stream())
                        .toList(),
                services(state, visible),
                isMember && state.level() >= ClusterState.TASKS_LEVEL
                        ? Optional.of(tasks.stream()
                                .map(task -> NodeView.Task.of(task, isExtended))
                                .toList())
                        : Optional.empty(),
                isExtended,
                state.history().stream()
                        .filter(task -> isExtended && task.node().equals(node))
                        .map(TaskEntry::id)
                        .toList(),
                isExtended && state.requiresVerified(),
                scope,
                Optional.of(state.heartbeat()).filter(period -> isMember && !period.equals(Heartbeat.DEFAULT)));
    }

    private static List<ServiceEntry> services(ClusterState state, Set<String> visible) {
        var services = new ArrayList<ServiceEntry>();
        for (ServiceEntry stored : state.services()) {
            ServiceEntry service = state.serviceTable().derived(stored).forNodes();
            restricted(service, visible).ifPresent(services::add);
        }
        return services;
    }

    /** Returns the removed networks that a node still has tasks in. */
    public static List<NetworkEntry> retiredOn(ClusterState state, String node) {
        return state.retiredNetworks().stream()
                .filter(network -> state.tasksOn(node).stream()
                        .anyMatch(task -> task.networks().contains(network.id())))
                .toList();
    }

    /**
     * Returns the removed networks that a node still sees. Its ingress endpoint keeps one too, for the requests that the
     * stopping tasks are finishing, unless another network has that name.
     */
    private static List<NetworkEntry> retiredFor(ClusterState state, String node) {
        var retired = new ArrayList<>(retiredOn(state, node));
        for (NetworkEntry network : state.retiredNetworks()) {
            String ingress = state.node(node).map(NodeEntry::ingressEndpoint).orElse("");
            if (state.endpoints(network.id(), node).stream()
                            .anyMatch(endpoint -> endpoint.name().equals(ingress))
                    && Stream.concat(state.networks().stream(), retired.stream())
                            .noneMatch(network::hasNameOf)) {
                retired.add(network);
            }
        }
        return retired;
    }

    /** Matches the nodes that have an endpoint in a removed network. */
    private static Predicate<String> inRetiredNetworks(ClusterState state) {
        return among(state.retiredNetworks().stream()
                .flatMap(network -> state.nodesIn(network.id()).stream())
                .toList());
    }

    /** Returns a service with only its attachments to the given networks, or empty if it has none. */
    private static Optional<ServiceEntry> restricted(ServiceEntry service, Set<String> visible) {
        if (service.others().isEmpty()) {
            return Optional.of(service).filter(_ -> visible.contains(service.network()));
        }
        List<Attachment> attachments = service.attachments().stream()
                .filter(each -> visible.contains(each.network()))
                .toList();
        if (attachments.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(service.attachments(attachments)
                .publish(visible.contains(service.network()) ? service.ports() : List.of()));
    }

    /** Returns whether a service is published on the ingress routing mesh, so that every node needs its network. */
    private static boolean isPublished(ServiceEntry service) {
        return !service.ports().isEmpty() && service.ports().stream().anyMatch(port -> !port.isHostMode());
    }

    /**
     * Returns a predicate that matches the nodes whose views may be affected by a command. Must be called before the
     * command is applied, because the command may remove objects that this method needs.
     */
    public static Predicate<String> affected(ClusterState state, Command command) {
        return affectedDirectly(state, command).or(inRetiredNetworks(state));
    }

    private static Predicate<String> affectedDirectly(ClusterState state, Command command) {
        return switch (command) {
            case InitSwarm _, SetRole _, RemoveNode _, AddRoot _, RemoveRoot _, ReplaceRoot _, ScheduleKeys _ ->
                _ -> true;
            case UpdateNode update -> {
                boolean changesRole = state.node(update.node())
                        .filter(node -> node.role() != update.role())
                        .isPresent();
                yield _ -> changesRole;
            }
            case Certified(var node) -> {
                // When the last node switches to the new root CA, the old root CA is removed, which changes every
                // node's view.
                boolean isLast = state.uncertified().equals(List.of(node));
                yield _ -> isLast;
            }
            case AddNode(var node, var replaced) ->
                node.role() == Role.MANAGER
                                || !replaced.isEmpty()
                                || state.removed().contains(node.name())
                        ? _ -> true
                        : node.id()::equals;
            case AddTemporaryNode(var node) -> affected(state, new AddNode(node.worker(), ""));
            case AddScopedNode add -> affected(state, new AddTemporaryNode(add.node()));
            case AddStatefulScopedNode add -> affected(state, new AddTemporaryNode(add.node()));
            case MoveToToken move -> move.node()::equals;
            case SetLevel(var node, int _) -> node::equals;
            case RaiseLevel _ -> _ -> true;
            case RotateToken _ -> {
                boolean rotatesKeys = state.temporaryNodes().isRotationPending();
                yield _ -> rotatesKeys;
            }
            case SetNode _, CreateNetwork _, CreateToken _, SetCertificateValidity _, ReportCapacity _ -> _ -> false;
            case SealSecretsKey _, CreateSecret _, UpdateSecret _, RemoveSecret _ -> _ -> false;
            case PlanTasks plan -> ofPlan(state, plan);
            case ReportTasks report -> ofReport(state, report);
            case RemoveNetwork(var network, boolean _) ->
                among(state.nodesIn(network))
                        .or(among(state.tasks().stream()
                                .filter(task -> task.networks().contains(network))
                                .map(TaskEntry::node)
                                .toList()));
            case Attach attach -> attach.node()::equals;
            case Detach detach -> detach.node()::equals;
            case CreateService(var service) ->
                isPublished(service) ? _ -> true : inNetworks(state, networksOf(state, service));
            case UpdateService _ -> _ -> true;
            case RemoveService(var service) -> ofService(state, service);
            // Conservatively treat all nodes as affected: recomputing an unchanged view is slower, but always correct.
            default -> _ -> true;
        };
    }

    private static Predicate<String> among(Collection<String> nodes) {
        return Set.copyOf(nodes)::contains;
    }

    private static Predicate<String> ofPlan(ClusterState state, PlanTasks plan) {
        Tasks tasks = state.taskTable();
        // A task with an earlier specification may attach its service to a network again.
        boolean mayAttach = plan.started().stream()
                .anyMatch(task -> state.service(task.service())
                        .filter(service -> !service.run().equals(task.run()))
                        .isPresent());
        boolean changesServices = plan.updates().stream()
                .anyMatch(update -> state.service(update.service())
                        .filter(service -> isVisibleChange(service, update))
                        .isPresent());
        if (mayAttach || changesServices) {
            return _ -> true;
        }
        return among(Stream.concat(
                                plan.started().stream(), plan.stopped().stream().flatMap(id -> tasks.find(id).stream()))
                        .map(TaskEntry::node)
                        .toList())
                .or(ofEnded(state, tasks.retiredBy(plan, 0)));
    }

    private static boolean isVisibleChange(ServiceEntry before, UpdateService update) {
        ServiceEntry after = update.applyTo(before);
        return !after.run().equals(before.run()) || !after.withoutTasks().equals(before.withoutTasks());
    }

    private static Predicate<String> ofReport(ClusterState state, ReportTasks command) {
        List<TaskEntry> ended = command.reports().stream()
                .filter(report -> report.phase() == TaskPhase.ENDED)
                .flatMap(report -> state.taskTable().reported(command.node(), report, 0).stream())
                .toList();
        return ofEnded(state, ended).or(command.node()::equals);
    }

    /** A task that ends may evict another node's task from the history, and may detach its service from a network. */
    private static Predicate<String> ofEnded(ClusterState state, List<TaskEntry> ended) {
        boolean mayDetach = ended.stream()
                .anyMatch(task -> state.service(task.service())
                        .filter(Services::hasRetainedNetworks)
                        .isPresent());
        if (mayDetach) {
            return _ -> true;
        }
        List<TaskEntry> recorded = ended.stream()
                .filter(task -> state.service(task.service()).isPresent())
                .toList();
        return among(ended.stream().map(TaskEntry::node).toList())
                .or(among(state.taskTable().history().nodesEvictedBy(recorded)));
    }

    private static Predicate<String> ofService(ClusterState state, String id) {
        Optional<ServiceEntry> service = state.service(id);
        if (service.isEmpty()) {
            return _ -> false;
        }
        if (isPublished(service.get())) {
            return _ -> true;
        }
        return inNetworks(
                        state,
                        service.get().attachments().stream()
                                .map(Attachment::network)
                                .toList())
                .or(among(state.taskTable().history().nodesOf(id)));
    }

    /** Returns the IDs of the networks that a service is about to be created in. */
    private static List<String> networksOf(ClusterState state, ServiceEntry requested) {
        return Stream.concat(
                        Stream.of(requested.network()),
                        EncodedTaskSpec.of(requested.run()).networks().stream()
                                .flatMap(each -> state.network(each.name()).stream())
                                .map(NetworkEntry::id))
                .toList();
    }

    /** Matches the nodes that see any of the networks, because of an endpoint, a task or a published port. */
    private static Predicate<String> inNetworks(ClusterState state, List<String> networks) {
        if (state.services().stream()
                .anyMatch(service -> isPublished(service) && networks.contains(service.network()))) {
            return _ -> true;
        }
        Set<String> nodes = new HashSet<>();
        networks.forEach(network -> nodes.addAll(state.nodesIn(network)));
        state.tasks().stream()
                .filter(task -> !nodes.contains(task.node()))
                .filter(task -> state.service(task.service())
                        .filter(service -> networks.stream().anyMatch(service::isIn))
                        .isPresent())
                .forEach(task -> nodes.add(task.node()));
        return nodes::contains;
    }
}
