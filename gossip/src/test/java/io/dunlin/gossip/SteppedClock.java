package io.dunlin.gossip;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.dunlin.gossip.transport.internal.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;

/** A clock on {@link VirtualTime} that a test advances in milliseconds. Like a real one, it does not start at zero. */
final class SteppedClock implements Clock {
    private static final long START_MILLIS =
            Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    private final VirtualTime time = new VirtualTime();
    private long resumedNanos;

    SteppedClock() {
        time.pass(Duration.ofHours(1).toNanos());
    }

    void pass(long millis) {
        time.pass(MILLISECONDS.toNanos(millis));
    }

    /** Suspends the process. The timers that become due meanwhile run late, when it resumes. */
    void pause(long millis) {
        resumedNanos = time.now() + MILLISECONDS.toNanos(millis);
        pass(millis);
    }

    @Override
    public long nanoTime() {
        return Math.max(time.now(), resumedNanos);
    }

    @Override
    public long currentTimeMillis() {
        return START_MILLIS + NANOSECONDS.toMillis(nanoTime());
    }

    @Override
    public void execute(Runnable task) {
        time.at(nanoTime(), task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        var isCancelled = new AtomicBoolean();
        time.at(nanoTime() + delayNanos, () -> {
            if (!isCancelled.get()) {
                task.run();
            }
        });
        return () -> isCancelled.set(true);
    }
}
