package io.dunlin.node.diagnosis.explain;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for the checks that run concurrently. Each of them has its own timeout. */
final class Futures {
    private Futures() {}

    static <T> T resultOf(Future<T> check) throws InterruptedException {
        try {
            return check.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot explain the connection: " + e.getCause(), e);
        }
    }

    /** Waits until a check has ended or the time is up. */
    static void awaitUpTo(Future<?> check, Duration time) throws InterruptedException {
        try {
            var _ = check.get(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            // The caller continues without the result, or gets the exception from resultOf.
        }
    }
}
