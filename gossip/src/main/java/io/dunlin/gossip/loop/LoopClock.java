package io.dunlin.gossip.loop;

import io.dunlin.gossip.transport.internal.Clock;
import java.util.function.LongSupplier;

/**
 * A clock backed by an event loop, which serves as the protocol thread. Once the loop has shut down, timers and newly
 * submitted tasks never run. Exceptions thrown by tasks are logged and not propagated.
 */
public final class LoopClock implements Clock {
    private final EventLoop loop;
    private final LongSupplier currentTimeMillis;

    /**
     * Creates a clock for {@code loop}.
     *
     * @param currentTimeMillis the source of wall-clock time
     */
    public LoopClock(EventLoop loop, LongSupplier currentTimeMillis) {
        this.loop = loop;
        this.currentTimeMillis = currentTimeMillis;
    }

    @Override
    public long nanoTime() {
        return loop.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return currentTimeMillis.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
        var _ = loop.offer(task); // if the event loop has shut down, so has the protocol
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        return loop.schedule(delayNanos, task);
    }
}
