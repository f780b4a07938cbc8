package io.dunlin.cli.log;

import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/** A log handler that suppresses repeated events and reports their count once a minute. Thread-safe. */
final class OncePerMinute extends Handler {
    private static final Executor IN_A_MINUTE = CompletableFuture.delayedExecutor(
            RepeatedEvents.PAUSE.toMillis(),
            TimeUnit.MILLISECONDS,
            task -> Thread.ofVirtual().name("log").start(task));

    private final Handler next;
    private final Executor inAMinute;
    private final InstantSource clock;
    private final RepeatedEvents repeated = new RepeatedEvents(); // guarded by this
    private boolean isCounting; // guarded by this

    OncePerMinute(Handler next) {
        this(next, IN_A_MINUTE, InstantSource.system());
    }

    /**
     * Creates a handler with the given timer and clock.
     *
     * @param inAMinute runs a task after a delay of {@link RepeatedEvents#PAUSE}
     */
    OncePerMinute(Handler next, Executor inAMinute, InstantSource clock) {
        this.next = next;
        this.inAMinute = inAMinute;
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
            inAMinute.execute(this::tellCounts);
        }
    }

    /**
     * Publishes the counts that are due, without waiting for another event to trigger them. Reschedules itself while
     * counts are pending.
     */
    private synchronized void tellCounts() {
        repeated.due(clock.instant()).forEach(next::publish);
        isCounting = repeated.hasCounts();
        if (isCounting) {
            inAMinute.execute(this::tellCounts);
        }
    }

    @Override
    public void flush() {
        next.flush();
    }

    @Override
    public synchronized void close() {
        repeated.rest(clock.instant()).forEach(next::publish);
        next.close();
    }
}
