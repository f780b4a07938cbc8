package io.dunlin.gossip.transport.internal;

/**
 * The time source and single-threaded task scheduler of a cluster member. All protocol code runs on this scheduler's
 * thread, either as a task or as a {@link Transport} callback. In production the thread is an event loop; in a
 * simulation, both the thread and time are simulated.
 */
public interface Clock {
    /** Returns the monotonic time in nanoseconds, from an arbitrary origin. */
    long nanoTime();

    /**
     * Returns the wall-clock time in milliseconds since 1970, which may jump. It is used only for incarnation and
     * generation numbers.
     */
    long currentTimeMillis();

    /** Runs {@code task} on the protocol thread as soon as possible. Thread-safe. */
    void execute(Runnable task);

    /** Runs {@code task} on the protocol thread after {@code delayNanos}. Must be called on the protocol thread. */
    Timer schedule(long delayNanos, Runnable task);

    /** A handle to a scheduled task. */
    interface Timer {
        /** Cancels the task if it has not run yet. Must be called on the protocol thread. */
        void cancel();
    }
}
