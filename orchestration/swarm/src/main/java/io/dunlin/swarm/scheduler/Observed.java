package io.dunlin.swarm.scheduler;

import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The leader's own observations, which the scheduler uses in addition to the cluster state. Durations are measured on
 * the leader's clock, because the clocks of hosts differ.
 *
 * @param lost the IDs of the nodes that both gossip and the managers consider down
 * @param suspected the IDs of the nodes that are down, but within their grace period. They get no new tasks, and keep all
 *     that they have
 * @param unresponsive the IDs of the nodes that are up but do not acknowledge assignments, for example because their disk is
 *     full. They get no new tasks, and keep their running ones
 * @param awaited the IDs of the nodes that have not come up yet after a restart of the whole cluster. They keep their
 *     tasks, and their share of the other tasks is held back for them
 * @param tasks the observations of each task, keyed by task ID
 */
public record Observed(
        Set<String> lost,
        Set<String> suspected,
        Set<String> unresponsive,
        Set<String> awaited,
        Map<String, Task> tasks) {
    /**
     * What the leader has seen of one task.
     *
     * @param age the time since the leader first saw it
     * @param inPhase the time since its phase last changed, or since it last failed
     * @param longestRun the length of its longest run that is over; negative if there is none
     * @param failures the number of its failures since it last ran steadily
     * @param sinceFailure the time since the last of those failures
     * @param hasFailed whether it has failed since the service's latest update began or was resumed
     */
    public record Task(
            Duration age,
            Duration inPhase,
            Duration longestRun,
            int failures,
            Duration sinceFailure,
            boolean hasFailed) {
        public static final Duration NEVER_RAN = Duration.ofNanos(-1);

        /** Estimates the observations from the time at which the task's current phase began. */
        public static Task estimate(TaskEntry task, long nowMillis) {
            Duration time = task.phase() == TaskPhase.ASSIGNED
                    ? Duration.ZERO
                    : Duration.ofMillis(Math.max(0, nowMillis - task.sinceMillis()));
            return new Task(time, time, NEVER_RAN, 0, time, task.phase() == TaskPhase.FAILED);
        }
    }

    /** Creates the observations of a manager that is not the leader. Uptimes are estimated from the cluster state. */
    public Observed(Set<String> lost) {
        this(lost, Set.of(), Set.of(), Set.of(), Map.of());
    }

    public Observed {
        lost = Set.copyOf(lost);
        suspected = Set.copyOf(suspected);
        unresponsive = Set.copyOf(unresponsive);
        awaited = Set.copyOf(awaited);
        tasks = Map.copyOf(tasks);
    }
}
