package io.dunlin.swarm.service;

import io.dunlin.cluster.state.Resources;
import io.dunlin.swarm.Replicas;
import java.time.Duration;
import java.util.List;

/**
 * The desired state of a service's tasks, as the scheduler needs it. Most scheduling settings are read directly from
 * {@code replicas}; the other components hold those that must be parsed first.
 *
 * @param run the encoded task specification. A task with any other text is outdated
 * @param kind the kind of task, which a node must {@linkplain io.dunlin.cluster.state.NodeCapacity#kinds() support}
 * @param constraints the placement constraints, all of which a node must satisfy
 * @param spread the placement preferences, such as {@code node.labels.zone}: tasks are spread over the values of the
 *     first key, and within each value over those of the next
 * @param reserved the resources that each task reserves
 */
public record DesiredTasks(
        String run,
        String kind,
        Replicas replicas,
        List<Constraint> constraints,
        List<String> spread,
        Resources reserved) {
    /**
     * The maximum number of replicas: more than a real swarm needs, but few enough that a typo cannot exhaust the
     * managers' memory.
     */
    public static final int MAX_REPLICAS = 10_000;

    /**
     * The maximum update delay. If an earlier release accepted a longer delay, the scheduler waits in steps of this
     * length.
     */
    public static final Duration MAX_UPDATE_DELAY = Duration.ofDays(365);

    public boolean isGlobal() {
        return replicas.isOnEveryNode();
    }

    public boolean isJob() {
        return replicas.isJob();
    }
}
