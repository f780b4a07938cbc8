package io.dunlin.testkit;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Polls until another thread, another process or the kernel makes a condition true. The calling thread parks between
 * polls instead of busy-waiting.
 */
public final class Await {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

    private Await() {}

    /**
     * Waits until the condition is true.
     *
     * @throws AssertionError if it is still false after one minute
     */
    public static void await(BooleanSupplier condition) {
        await(() -> "", condition);
    }

    /**
     * Waits until the condition is true.
     *
     * @param state describes the current state, for the failure message
     * @throws AssertionError if the condition is still false after one minute
     */
    public static void await(Supplier<String> state, BooleanSupplier condition) {
        await(TIMEOUT, state, condition);
    }

    /** Waits like {@link #await(Supplier, BooleanSupplier)}, but with the given timeout. */
    public static void await(Duration timeout, Supplier<String> state, BooleanSupplier condition) {
        long end = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("condition not met within " + timeout.toSeconds() + " s: " + state.get());
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
