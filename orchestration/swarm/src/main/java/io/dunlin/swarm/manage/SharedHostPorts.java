package io.dunlin.swarm.manage;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.FeatureGate;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks a command with which a service begins to publish a host-mode port that another service publishes too. */
final class SharedHostPorts {
    private SharedHostPorts() {}

    private record Pair(ServiceEntry service, ServiceEntry rival) {}

    /** Returns the state format level that the command's ports need. */
    static int minLevel(ClusterState state, Command command) {
        return newPairs(state, command).isEmpty() ? 1 : ClusterState.SHARED_PORTS_LEVEL;
    }

    /** Returns why the port cannot be shared, or empty if it can or the command shares none. */
    static Optional<Outcome> refusal(ClusterState state, Command command) {
        for (Pair pair : newPairs(state, command)) {
            String subject = "service " + pair.service().name() + " would share a host-mode port with service "
                    + pair.rival().name();
            Optional<Outcome> unsupported =
                    FeatureGate.requireAll(state.nodes(), ClusterState.SHARED_PORTS_LEVEL, subject);
            if (unsupported.isPresent()) {
                return unsupported;
            }
            // A change of ports replaces no task, so the scheduler would not separate these.
            if (nodesOf(state, pair.service()).stream().anyMatch(nodesOf(state, pair.rival())::contains)) {
                return Optional.of(Outcome.rejected(
                        Outcome.Reason.EXISTS,
                        subject + ", but both have tasks on the same node: separate them with constraints first"));
            }
        }
        return Optional.empty();
    }

    private static List<Pair> newPairs(ClusterState state, Command command) {
        Optional<ServiceEntry> requested = switch (command) {
            case Command.CreateService create -> Optional.of(create.service());
            case Command.UpdateService update -> state.service(update.service()).map(update::applyTo);
            default -> Optional.empty();
        };
        return requested.filter(ServiceEntry::hasTasks).stream()
                .flatMap(service -> state.services().stream()
                        .filter(other -> other.hasTasks() && service.sharesHostPortWith(other))
                        .filter(other -> state.service(service.id())
                                .filter(other::sharesHostPortWith)
                                .isEmpty())
                        .map(other -> new Pair(service, other)))
                .toList();
    }

    private static Set<String> nodesOf(ClusterState state, ServiceEntry service) {
        return state.tasks().stream()
                .filter(task -> task.service().equals(service.id()))
                .filter(task -> task.isWanted() && task.phase() != TaskPhase.COMPLETE)
                .map(TaskEntry::node)
                .collect(Collectors.toSet());
    }
}
