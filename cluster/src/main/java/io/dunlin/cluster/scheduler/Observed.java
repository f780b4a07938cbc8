package io.dunlin.cluster.scheduler;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The leader's own observations, which the scheduler uses in addition to the cluster state. Durations are measured on
 * the leader's clock, because the clocks of hosts differ.
 *
 * @param lost the IDs of the nodes that both gossip and the managers consider down
 * @param unresponsive the IDs of the nodes that are up but do not acknowledge assignments, for example because their disk is
 *     full. They get no new tasks, and keep their running ones
 * @param running how long each task has been running, keyed by task ID
 */
public record Observed(Set<String> lost, Set<String> unresponsive, Map<String, Duration> running) {
    public static final Observed NOTHING = new Observed(Set.of(), Set.of(), Map.of());

    public Observed {
        lost = Set.copyOf(lost);
        unresponsive = Set.copyOf(unresponsive);
        running = Map.copyOf(running);
    }
}
