package io.dunlin.runners.containers.engine;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Limits the time spent polling for a change that raises no event, such as the exit of another process's child. */
final class Deadline implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final CompletableFuture<Boolean> expired;

    Deadline(Duration limit) {
        this.expired =
                new CompletableFuture<Boolean>().completeOnTimeout(true, limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Pauses before the next poll. Returns false if the time is up, or the thread has been interrupted. */
    boolean pause() {
        if (expired.isDone() || Thread.currentThread().isInterrupted()) {
            return false;
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        return true;
    }

    @Override
    public void close() {
        expired.cancel(false);
    }
}
