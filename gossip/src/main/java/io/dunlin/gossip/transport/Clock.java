package io.dunlin.gossip.transport;

/**
 * The time source and the single thread of a cluster member. The protocol runs in tasks of this clock and in callbacks
 * of its {@link Transport}, one at a time. In production the thread is an event loop; in a simulation, both thread and
 * time are simulated.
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
