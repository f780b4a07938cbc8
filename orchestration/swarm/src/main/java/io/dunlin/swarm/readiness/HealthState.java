package io.dunlin.swarm.readiness;

import io.dunlin.cluster.state.TaskDetails.Health;
import io.dunlin.swarm.ProbeResult;
import java.time.Duration;

/**
 * The state machine of one health check. Immutable, and independent of clocks and probes.
 *
 * @param failures the number of consecutive failed probes that count towards the retries
 * @param overdue the number of consecutive failed probes that took much longer than their timeout
 * @param isOnTrial whether the check was added to a task that was already serving, and has not passed since. A failure
 *     of such a check does not restart the task, because the check itself is the likely mistake
 * @param output the output of the last probe if it failed, or the reason why it could not run
 */
record HealthState(Health health, int failures, int overdue, boolean isOnTrial, String output) {
    static final HealthState STARTING = new HealthState(Health.STARTING, 0, 0, false, "");
    static final HealthState ON_TRIAL = new HealthState(Health.HEALTHY, 0, 0, true, "");
    private static final HealthState PASSING = new HealthState(Health.HEALTHY, 0, 0, false, "");

    /** How long after its timeout a probe may return before the node is assumed to have stalled. */
    private static final Duration STALL = Duration.ofSeconds(2);

    /** The number of consecutive overdue probes that are ignored. Beyond that, the task is the likelier cause. */
    private static final int MAX_OVERDUE = 3;

    private static final int MAX_OUTPUT_LENGTH = 200;
    private static final String UNKNOWN = "cannot run the health check: ";

    /**
     * Returns the state after a probe.
     *
     * @param uptime the time from the start of the task to the start of the probe
     * @param duration how long the probe took
     */
    HealthState after(ProbeResult result, Duration uptime, Duration duration, HealthPolicy policy) {
        if (result.isHealthy()) {
            return PASSING;
        }
        String text = oneLine(result.output());
        if (health == Health.STARTING && uptime.compareTo(policy.startPeriod()) < 0) {
            return new HealthState(health, failures, 0, isOnTrial, text);
        }
        boolean isOverdue = duration.compareTo(policy.timeout().plus(STALL)) > 0;
        if (isOverdue && overdue < MAX_OVERDUE) {
            return new HealthState(health, failures, overdue + 1, isOnTrial, text);
        }
        int count = Math.min(failures + 1, policy.retries());
        return new HealthState(
                count == policy.retries() ? Health.UNHEALTHY : health, count, isOverdue ? overdue : 0, isOnTrial, text);
    }

    /** Returns the state after a probe that could not run, which says nothing about the task. */
    HealthState withoutResult(String reason) {
        return new HealthState(health, failures, overdue, isOnTrial, oneLine(UNKNOWN + reason));
    }

    /** Returns whether the last probe could not run. */
    boolean isUnknown() {
        return output.startsWith(UNKNOWN);
    }

    /** Returns whether the task must be stopped. */
    boolean isFatal() {
        return health == Health.UNHEALTHY && !isOnTrial;
    }

    private static String oneLine(String output) {
        String line = output.replaceAll("[\\p{Cc}\\s]+", " ").strip();
        return line.codePointCount(0, line.length()) <= MAX_OUTPUT_LENGTH
                ? line
                : line.substring(0, line.offsetByCodePoints(0, MAX_OUTPUT_LENGTH)) + "...";
    }
}
