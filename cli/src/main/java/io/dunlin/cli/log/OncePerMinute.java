package io.dunlin.cli.log;

import io.dunlin.common.threads.BlockingThreads;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/** A log handler that suppresses duplicate messages and logs their repeat count once a minute. Thread-safe. */
final class OncePerMinute extends Handler {
    private static final Executor DELAYED_EXECUTOR = CompletableFuture.delayedExecutor(
            RepeatedEvents.WINDOW.toMillis(),
            TimeUnit.MILLISECONDS,
            task -> BlockingThreads.builder().name("log-repeat-counts").start(task));

    private final Handler next;
    private final Executor delayedExecutor;
    private final InstantSource clock;
    private final RepeatedEvents repeated = new RepeatedEvents(); // guarded by this
    private boolean isCounting; // guarded by this

    OncePerMinute(Handler next) {
        this(next, DELAYED_EXECUTOR, InstantSource.system());
    }

    /**
     * Creates a handler with the given timer and clock.
     *
     * @param delayedExecutor runs a task after a delay of {@link RepeatedEvents#WINDOW}
     */
    OncePerMinute(Handler next, Executor delayedExecutor, InstantSource clock) {
        this.next = next;
        this.delayedExecutor = delayedExecutor;
        this.clock = clock;
        setLevel(Level.ALL);
    }

    @Override
    public synchronized void publish(LogRecord event) {
        repeated.due(event.getInstant()).forEach(next::publish);
        if (!repeated.isRepeated(event)) {
            next.publish(event);
        } else if (!isCounting) {
            isCounting = true;
            delayedExecutor.execute(this::publishCounts);
        }
    }

    /**
     * Publishes the repeat counts that are due, without waiting for another log event. Reschedules itself while any
     * counts are pending.
     */
    private synchronized void publishCounts() {
        repeated.due(clock.instant()).forEach(next::publish);
        isCounting = repeated.hasCounts();
        if (isCounting) {
            delayedExecutor.execute(this::publishCounts);
        }
    }

    @Override
    public void flush() {
        next.flush();
    }

    @Override
    public synchronized void close() {
        repeated.drain(clock.instant()).forEach(next::publish);
        next.close();
    }
}
