package io.dunlin.gossip.netty;

import io.dunlin.gossip.transport.Clock;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A clock backed by a Netty event loop, which serves as the protocol thread. Once the loop has shut down, pending and
 * newly submitted tasks never run. Exceptions thrown by tasks are logged by Netty and not propagated.
 */
public final class NettyClock implements Clock {
    private static final Timer NEVER = () -> {};

    private final EventLoop loop;
    private final LongSupplier nanoTime;
    private final LongSupplier currentTimeMillis;

    /**
     * Creates a clock for {@code loop}.
     *
     * @param nanoTime the source of monotonic time
     * @param currentTimeMillis the source of wall-clock time
     */
    public NettyClock(EventLoop loop, LongSupplier nanoTime, LongSupplier currentTimeMillis) {
        this.loop = loop;
        this.nanoTime = nanoTime;
        this.currentTimeMillis = currentTimeMillis;
    }

    @Override
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    @Override
    public long currentTimeMillis() {
        return currentTimeMillis.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // the event loop has shut down, and so has the protocol
        }
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        try {
            var waiting = loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
            return () -> waiting.cancel(false);
        } catch (RejectedExecutionException e) {
            return NEVER;
        }
    }
}
