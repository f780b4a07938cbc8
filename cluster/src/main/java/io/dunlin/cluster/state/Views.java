package io.dunlin.cluster.state;

import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.AddRoot;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.Certified;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.CreateSecret;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.Detach;
import io.dunlin.cluster.state.Command.InitSwarm;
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
import io.dunlin.cluster.state.Command.UpdateService;
import java.util.Collection;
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
        Set<String> published = state.services().stream()
                .filter(service -> isMember && isPublished(service))
                .map(ServiceEntry::network)
                .collect(Collectors.toSet());
        List<TaskEntry> tasks = state.tasksOn(node);
        Set<String> ofTasks = tasks.stream()
                .flatMap(task -> state.service(task.service()).stream())
                .map(ServiceEntry::network)
                .collect(Collectors.toSet());
        List<NetworkEntry> networks = state.networks().stream()
                .filter(network -> published.contains(network.id())
                        || ofTasks.contains(network.id())
                        || state.nodesIn(network.id()).contains(node))
                .toList();
        Predicate<String> isOwn =
                id -> networks.stream().anyMatch(network -> network.id().equals(id));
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
                state.services().stream()
                        .filter(service -> isOwn.test(service.network()))
                        .map(ServiceEntry::withoutTasks)
                        .toList(),
                takesTasks(state, node)
                        ? Optional.of(tasks.stream().map(NodeView.Task::of).toList())
                        : Optional.empty());
    }

    private static boolean takesTasks(ClusterState state, String node) {
        return state.runsTasks()
                && state.node(node)
                        .filter(each -> each.level() >= ClusterState.TASKS_LEVEL)
                        .isPresent();
    }

    /** Returns whether a service is published on the ingress routing mesh, so that every node needs its network. */
    private static boolean isPublished(ServiceEntry service) {
        return service.ports().stream().anyMatch(port -> !port.isHostMode());
    }

    /**
     * Returns a predicate that matches the nodes whose views may be affected by a command. Must be called before the
     * command is applied, because the command may remove objects that this method needs.
     */
    public static Predicate<String> affected(ClusterState state, Command command) {
        return switch (command) {
            case InitSwarm _, SetRole _, RemoveNode _, AddRoot _, RemoveRoot _, ReplaceRoot _, ScheduleKeys _ ->
                _ -> true;
            case Certified(var node) -> {
                // When the last node switches to the new root CA, the old root CA is removed, which changes every
                // node's view.
                boolean isLast = state.uncertified().equals(List.of(node));
                yield _ -> isLast;
            }
            case AddNode(var node, var replaced) ->
                id -> node.role() == Role.MANAGER || id.equals(node.id()) || !replaced.isEmpty();
            case SetLevel(var node, int _) -> node::equals;
            case RaiseLevel _ -> _ -> true;
            case SetNode _, RotateToken _, CreateNetwork _, SetCertificateValidity _, ReportCapacity _ -> _ -> false;
            case SealSecretsKey _, CreateSecret _, RemoveSecret _ -> _ -> false;
            case PlanTasks(int _, var begun, var ended) -> {
                Set<String> tasks = Set.copyOf(ended);
                yield among(Stream.concat(
                                begun.stream(), state.tasks().stream().filter(task -> tasks.contains(task.id())))
                        .map(TaskEntry::node)
                        .collect(Collectors.toSet()));
            }
            case ReportTasks report -> report.node()::equals;
            case RemoveNetwork(var network, boolean _) -> among(state.nodesIn(network));
            case Attach attach -> attach.node()::equals;
            case Detach detach -> detach.node()::equals;
            case CreateService(var service) ->
                isPublished(service) ? _ -> true : among(state.nodesIn(service.network()));
            case UpdateService _ -> _ -> true;
            case RemoveService(var service) -> ofService(state, service);
            // Conservatively treat all nodes as affected: recomputing an unchanged view is slower, but always correct.
            default -> _ -> true;
        };
    }

    private static Predicate<String> among(Collection<String> nodes) {
        return Set.copyOf(nodes)::contains;
    }

    private static Predicate<String> ofService(ClusterState state, String id) {
        Optional<ServiceEntry> service = state.service(id);
        if (service.isEmpty()) {
            return _ -> false;
        }
        if (isPublished(service.get())) {
            return _ -> true;
        }
        Predicate<String> runsIt = among(state.tasks().stream()
                .filter(task -> task.service().equals(id))
                .map(TaskEntry::node)
                .collect(Collectors.toSet()));
        return runsIt.or(among(state.nodesIn(service.get().network())));
    }
}
