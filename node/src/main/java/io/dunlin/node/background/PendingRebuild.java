package io.dunlin.node.background;

import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.Problem;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether derived state must be rebuilt, and reports that in the node's health (docs/adr/0117). A failure makes the
 * state <em>stale</em> until it has been rebuilt, and is a problem until the result has been published. Thread-safe.
 */
public final class PendingRebuild {
    /** The pause between two attempts to rebuild. */
    public static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    /** How long attempts may fail although memory is free, before the problem is fatal. */
    static final Duration FATAL_AFTER = Duration.ofMinutes(1);

    private final String subject;
    private final String errorSubject;
    private final ErrorLog errors;
    private final LongSupplier nanoClock;
    private final Flag wakeup = new Flag();
    private volatile boolean isStale;

    // Guarded by this.
    private @Nullable Throwable failure;
    private long failingSince;
    private long failedAt;

    /**
     * Creates an instance for state that is up to date.
     *
     * @param subject names the state in the health report
     */
    public PendingRebuild(String subject, ErrorLog errors, LongSupplier nanoClock) {
        this.subject = subject;
        this.errorSubject = "update of " + subject;
        this.errors = errors;
        this.nanoClock = nanoClock;
    }

    public boolean isStale() {
        return isStale;
    }

    /** Returns the flag that is set when a rebuild becomes necessary, but not after each failed attempt. */
    public Flag wakeup() {
        return wakeup;
    }

    /** Runs a modification of the state. If that throws, the state becomes stale, and the caller gets the exception. */
    public void guard(Runnable modification) {
        try {
            modification.run();
        } catch (Throwable e) {
            onFailure(e);
            throw e;
        }
    }

    /** Marks the state as stale, and records the cause. Works while the heap is full, and never throws. */
    @SuppressWarnings("ReferenceEquality") // One exception can pass several handlers.
    public void onFailure(Throwable cause) {
        isStale = true;
        Throwable previous;
        synchronized (this) {
            previous = failure;
            failure = cause;
            failedAt = nanoClock.getAsLong();
            if (previous == null || isShortage(previous) || isShortage(cause)) {
                failingSince = failedAt;
            }
        }
        if (previous == null) {
            wakeup.set();
        }
        if (cause != previous) {
            errors.record(errorSubject, cause);
        }
    }

    /** The JVM never links again, so a {@link LinkageError} outlasts the shortage that has caused it. */
    private static boolean isShortage(Throwable cause) {
        return Supervisor.isOutOfMemory(cause) && !(cause instanceof LinkageError);
    }

    /** Marks the state as stale because its input has been replaced, which is no problem. */
    public void request() {
        isStale = true;
        wakeup.set();
    }

    /** Records that the state matches its input again, and may be published. */
    public void onRebuilt() {
        isStale = false;
    }

    /** Ends the problem, unless the state has become stale again. */
    public synchronized void onPublished() {
        if (failure != null && !isStale) {
            errors.recordSuccess(errorSubject);
            failure = null;
        }
    }

    public synchronized List<Problem> problems() {
        if (failure == null) {
            return List.of();
        }
        String cause = ErrorLog.describe(failure);
        return List.of(
                failedAt - failingSince >= FATAL_AFTER.toNanos()
                        ? new Problem(
                                Problem.FATAL,
                                subject,
                                "the rebuild keeps failing although memory is free: " + cause + ": restart the program")
                        : new Problem(Problem.ERROR, subject, "changes wait for a rebuild after " + cause));
    }
}
