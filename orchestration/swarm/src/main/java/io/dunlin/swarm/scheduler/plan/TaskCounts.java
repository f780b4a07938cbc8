package io.dunlin.swarm.scheduler.plan;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.swarm.scheduler.Observed;
import io.dunlin.swarm.scheduler.placement.Candidate;
import io.dunlin.swarm.scheduler.placement.Requirements;
import io.dunlin.swarm.service.DesiredTasks;
import io.dunlin.swarm.service.ServiceProgress.SlotSet;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.ProgressCodec;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * How many tasks a service should have, and how many have completed.
 *
 * @param desired the replica count, or a replicated job's total completions. In the global modes, it is the number of
 *     eligible nodes that are up
 * @param completed the number of slots whose task has exited with code 0 and is not restarted
 */
public record TaskCounts(int desired, int completed) {
    /**
     * Counts the tasks of a service. Both counts are 0 if it has no tasks or its settings are unreadable.
     *
     * @param tasks the service's own tasks
     * @param down the IDs of the nodes that are down
     */
    public static TaskCounts of(
            ClusterState state, ParsedService service, Collection<TaskEntry> tasks, Set<String> down) {
        DesiredTasks desired;
        Set<String> succeeded;
        try {
            desired = service.desired();
            succeeded = ProgressCodec.slots(service.entry(), SlotSet.SUCCEEDED);
        } catch (IllegalArgumentException _) {
            return new TaskCounts(0, 0); // Such a service is not scheduled, and the scheduler reports it.
        }
        if (!desired.isGlobal()) {
            int replicas = desired.replicas().count();
            return new TaskCounts(replicas, Math.min(replicas, succeeded.size()));
        }
        var nodes = new HashSet<>(succeeded);
        tasks.stream()
                .filter(task -> task.isWanted() && !down.contains(task.node()))
                .forEach(task -> nodes.add(task.node()));
        var requirements = Requirements.of(state, service.entry(), desired, desired.kind());
        Candidate.all(state, new Observed(down)).values().stream()
                .filter(node -> node.rejectionReason(requirements).isEmpty())
                .forEach(node -> nodes.add(node.id()));
        return new TaskCounts(nodes.size(), succeeded.size());
    }
}
