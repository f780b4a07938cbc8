package io.dunlin.swarm;

import io.dunlin.swarm.spec.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Controls how a rolling update or a rollback replaces a service's tasks. Immutable; each setter returns a modified
 * copy. This is a class rather than a record so that settings can be added compatibly.
 */
public final class UpdatePolicy {
    /** Replaces one task at a time, stops it first, monitors its replacement for 5 s, and pauses on a failure. */
    public static final UpdatePolicy DEFAULT =
            new UpdatePolicy(1, Duration.ZERO, Duration.ofSeconds(5), 0, false, FailureAction.PAUSE);

    private final int parallelism;
    private final Duration delay;
    private final Duration monitor;
    private final double maxFailureRatio;
    private final boolean isStartFirst;
    private final FailureAction failureAction;

    /** What happens when more new tasks have failed than the failure ratio allows. */
    public enum FailureAction {
        /** Replaces no more tasks until the service is updated again. */
        PAUSE,
        /** Replaces the remaining tasks anyway. */
        CONTINUE,
        /** Returns to the previous task specification. This is not valid in a rollback policy. */
        ROLLBACK
    }

    private UpdatePolicy(
            int parallelism,
            Duration delay,
            Duration monitor,
            double maxFailureRatio,
            boolean isStartFirst,
            FailureAction failureAction) {
        if (parallelism < 0) {
            throw new IllegalArgumentException("the update parallelism must not be negative: " + parallelism);
        }
        if (delay.isNegative()) {
            throw new IllegalArgumentException("the update delay must not be negative: " + delay);
        }
        if (monitor.isNegative() || monitor.compareTo(Durations.MAX) > 0) {
            throw new IllegalArgumentException(
                    "invalid monitor period " + monitor + ": expected 0 to " + Durations.format(Durations.MAX));
        }
        if (!(maxFailureRatio >= 0 && maxFailureRatio <= 1)) {
            throw new IllegalArgumentException("invalid failure ratio " + maxFailureRatio + ": expected 0 to 1");
        }
        this.parallelism = parallelism;
        this.delay = delay;
        this.monitor = monitor;
        this.maxFailureRatio = maxFailureRatio;
        this.isStartFirst = isStartFirst;
        this.failureAction = failureAction;
    }

    /** Sets the number of tasks that are replaced at a time; 0 means all. */
    public UpdatePolicy parallelism(int other) {
        return new UpdatePolicy(other, delay, monitor, maxFailureRatio, isStartFirst, failureAction);
    }

    /** Sets how long a new task must run before the next task is replaced. */
    public UpdatePolicy delay(Duration other) {
        return new UpdatePolicy(parallelism, other, monitor, maxFailureRatio, isStartFirst, failureAction);
    }

    /** Sets how long a new task must run without a failure before it counts as updated successfully. */
    public UpdatePolicy monitor(Duration other) {
        return new UpdatePolicy(parallelism, delay, other, maxFailureRatio, isStartFirst, failureAction);
    }

    /** Sets the fraction of tasks, from 0 to 1, that may fail before the failure action is taken. */
    public UpdatePolicy maxFailureRatio(double other) {
        return new UpdatePolicy(parallelism, delay, monitor, other, isStartFirst, failureAction);
    }

    /** Sets whether a new task starts before the old one stops. */
    public UpdatePolicy startFirst(boolean other) {
        return new UpdatePolicy(parallelism, delay, monitor, maxFailureRatio, other, failureAction);
    }

    /** Sets what happens when too many new tasks fail. */
    public UpdatePolicy failureAction(FailureAction other) {
        return new UpdatePolicy(parallelism, delay, monitor, maxFailureRatio, isStartFirst, other);
    }

    public int parallelism() {
        return parallelism;
    }

    public Duration delay() {
        return delay;
    }

    public Duration monitor() {
        return monitor;
    }

    public double maxFailureRatio() {
        return maxFailureRatio;
    }

    public boolean isStartFirst() {
        return isStartFirst;
    }

    public FailureAction failureAction() {
        return failureAction;
    }

    private List<Object> settings() {
        return List.of(parallelism, delay, monitor, maxFailureRatio, isStartFirst, failureAction);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof UpdatePolicy policy && policy.settings().equals(settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "parallelism %d, delay %s, monitor %s, failure ratio %s, start first %b, on failure %s",
                settings().toArray());
    }
}
