package io.dunlin.cluster.state;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks a command with which a service begins to publish a host-mode port that another service publishes too. */
public final class SharedHostPorts {
    private SharedHostPorts() {}

    private record Pair(ServiceEntry service, ServiceEntry rival) {}

    /** Returns why the port cannot be shared, or empty if it can or the command shares none. */
    public static Optional<Outcome> refusal(ClusterState state, Command command) {
        return refusal(state.nodes(), state.services(), state.tasks(), command);
    }

    static Optional<Outcome> refusal(
            Collection<NodeEntry> nodes,
            Collection<ServiceEntry> services,
            Collection<TaskEntry> tasks,
            Command command) {
        for (Pair pair : newPairs(services, command)) {
            String subject = "service " + pair.service().name() + " would share a host-mode port with service "
                    + pair.rival().name();
            Optional<Outcome> unsupported = FeatureGate.requireAll(nodes, ClusterState.SHARED_PORTS_LEVEL, subject);
            if (unsupported.isPresent()) {
                return unsupported;
            }
            // A change of ports replaces no task, so the scheduler would not separate these.
            if (nodesOf(tasks, pair.service()).stream().anyMatch(nodesOf(tasks, pair.rival())::contains)) {
                return Optional.of(Outcome.rejected(
                        Outcome.Reason.EXISTS,
                        subject + ", but both have tasks on the same node: separate them with constraints first"));
            }
        }
        return Optional.empty();
    }

    private static List<Pair> newPairs(Collection<ServiceEntry> all, Command command) {
        return switch (command) {
            case Command.CreateService create -> pairs(all, create.service());
            case Command.UpdateService update ->
                all.stream()
                        .filter(before -> before.id().equals(update.service()))
                        .flatMap(before -> pairs(all, update.applyTo(before)).stream()
                                .filter(pair -> !before.sharesHostPortWith(pair.rival())))
                        .toList();
            default -> List.of();
        };
    }

    private static List<Pair> pairs(Collection<ServiceEntry> all, ServiceEntry service) {
        return all.stream()
                .filter(other -> service.hasTasks() && other.hasTasks() && service.sharesHostPortWith(other))
                .map(other -> new Pair(service, other))
                .toList();
    }

    private static Set<String> nodesOf(Collection<TaskEntry> tasks, ServiceEntry service) {
        return tasks.stream()
                .filter(task -> task.service().equals(service.id()))
                .filter(task -> task.isWanted() && task.phase() != TaskPhase.COMPLETE)
                .map(TaskEntry::node)
                .collect(Collectors.toSet());
    }
}
