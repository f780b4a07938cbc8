package io.dunlin.swarm;

import java.time.Instant;
import java.util.List;

/**
 * What a node knows about the health of one of its running tasks. If the task has two checks, the report describes the
 * one with the worse result. Immutable.
 */
public interface HealthReport {
    /** Returns the task's health, which is never {@link SwarmTask.Health#NONE}. */
    SwarmTask.Health health();

    /** Returns the number of consecutive failed probes that count towards the retries. */
    int failures();

    /** Returns the last five probes at most, oldest first. A restart of the node clears them. */
    List<Probe> probes();

    /** One run of a check. */
    interface Probe {
        Instant start();

        Instant end();

        /** Returns whether the probe had a result. One that could not run does not count as a failure. */
        boolean hasRun();

        boolean hasPassed();

        /** Returns the beginning of the probe's output, or the reason why it failed or could not run. */
        String output();
    }
}
