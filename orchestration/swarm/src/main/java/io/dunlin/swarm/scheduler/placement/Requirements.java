package io.dunlin.swarm.scheduler.placement;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.PublishedPort;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.service.DesiredTasks;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a new task requires of its node.
 *
 * @param service the ID of the task's service
 * @param rivals the IDs of the other services that publish one of the service's host-mode ports
 * @param occupied the IDs of the nodes on which a task of a rival is running or stopping
 */
public record Requirements(
        String service, DesiredTasks desired, String kind, Set<String> rivals, Set<String> occupied) {
    /** Returns the requirements of a task of the given kind, which need not be that of the current specification. */
    public static Requirements of(ClusterState state, ServiceEntry service, DesiredTasks desired, String kind) {
        Set<String> rivals = service.ports().stream().noneMatch(PublishedPort::isHostMode)
                ? Set.of()
                : state.services().stream()
                        .filter(service::sharesHostPortWith)
                        .map(ServiceEntry::id)
                        .collect(Collectors.toSet());
        Set<String> occupied = rivals.isEmpty()
                ? Set.of()
                : state.tasks().stream()
                        .filter(task -> rivals.contains(task.service()) && task.phase() != TaskPhase.COMPLETE)
                        .map(TaskEntry::node)
                        .collect(Collectors.toSet());
        return new Requirements(service.id(), desired, kind, rivals, occupied);
    }
}
