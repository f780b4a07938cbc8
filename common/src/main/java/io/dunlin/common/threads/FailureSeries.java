package io.dunlin.common.threads;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The failures of one {@link Loop} since it last recovered. Thread-safe. Only {@link #fault} allocates. */
final class FailureSeries {
    static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** This is short, because a loop that fails at one of its duties neglects the others while it pauses. */
    static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A loop has recovered once it has completed a step, and has not failed for this long. */
    static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** An idle loop completes no step, so it has also recovered once it has not failed for this long. */
    static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How long a loop may throw nothing but {@link LinkageError}. */
    static final long INCURABLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private @Nullable Throwable latest;
    private long latestAt;
    private int count;

    /** The pause after the latest failure, or 0 if a step has been completed since. */
    private long pauseNanos;

    private boolean isUnlinked;
    private long unlinkedSince;

    synchronized void add(Throwable failure, long now) {
        boolean isFirst = count == 0 || hasRecovered(now);
        boolean isConsecutive = !isFirst && pauseNanos > 0;
        if (!isConsecutive || !isUnlinked) {
            unlinkedSince = now;
        }
        isUnlinked = failure instanceof LinkageError;
        pauseNanos = Math.min(isConsecutive ? 2 * pauseNanos : FIRST_PAUSE_NANOS, MAX_PAUSE_NANOS);
        count = isFirst ? 1 : count + 1;
        latest = failure;
        latestAt = now;
    }

    synchronized void onSuccess() {
        pauseNanos = 0;
    }

    synchronized long pauseNanos() {
        return pauseNanos;
    }

    synchronized boolean isIncurable() {
        return isUnlinked && latestAt - unlinkedSince >= INCURABLE_NANOS;
    }

    /** Returns the loop's fault. A single failure that is not fatal is none. */
    synchronized Optional<Supervisor.Fault> fault(String thread, boolean isFatal, long now) {
        return latest != null && (isFatal || (count > 1 && !hasRecovered(now)))
                ? Optional.of(new Supervisor.Fault(thread, latest, count, isFatal))
                : Optional.empty();
    }

    private boolean hasRecovered(long now) {
        return now - latestAt >= (pauseNanos == 0 ? QUIET_NANOS : IDLE_NANOS);
    }
}
