package io.dunlin.cluster.scheduler;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * What the manager that plans has seen itself, beside what managers agree on. Clocks of hosts differ, so it measures times by its own.
 *
 * @param lost ids of nodes that gossip and the managers both hold for dead
 * @param deaf ids of nodes that are there and do not do what managers tell them, such as one whose disk is full. They get no tasks, and keep those that run
 * @param running for how long tasks have run, by their ids
 */
public record Observed(Set<String> lost, Set<String> deaf, Map<String, Duration> running) {
    public static final Observed NOTHING = new Observed(Set.of(), Set.of(), Map.of());

    public Observed {
        lost = Set.copyOf(lost);
        deaf = Set.copyOf(deaf);
        running = Map.copyOf(running);
    }
}
