package io.dunlin.swarm.scheduler;

import java.time.Duration;

/**
 * What the scheduler must know about a task specification, which it cannot parse itself.
 *
 * @param kind the kind of task; empty if it is the service's current kind
 * @param isRunOnce whether the restart condition is {@code none}, so that a slot runs the specification at most once
 * @param restartDelay the configured time between a failure and the next start; zero if there is none
 * @param restartWindow how long a restart counts towards the maximum number of attempts; zero means without limit
 */
public record TaskTraits(String kind, boolean isRunOnce, Duration restartDelay, Duration restartWindow) {
    public static final TaskTraits DEFAULT = new TaskTraits("", false, Duration.ZERO, Duration.ZERO);
}
