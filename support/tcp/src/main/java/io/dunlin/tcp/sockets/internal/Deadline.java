package io.dunlin.tcp.sockets.internal;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The deadline of one blocking call, which may wait several times. Any wait can return early, so callers must check
 * their condition in a loop. Not thread-safe.
 *
 * <p>Real time spent waiting counts toward the deadline even if the injected clock does not advance, so calls also time
 * out under a fake clock in tests.
 */
public final class Deadline {
    static final long UNLIMITED = Long.MAX_VALUE;

    private final LongSupplier nanoClock;
    private final long limit;
    private final long start;
    private long waited;

    Deadline(LongSupplier nanoClock, long nanos) {
        this.nanoClock = nanoClock;
        this.limit = nanos;
        this.start = nanos == UNLIMITED ? 0 : nanoClock.getAsLong();
    }

    Deadline(LongSupplier nanoClock, Duration timeout) {
        this(nanoClock, Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)));
    }

    /** Returns the remaining time in nanoseconds, which is never negative. */
    long remaining() {
        return limit == UNLIMITED ? UNLIMITED : Math.max(0, limit - Math.max(waited, nanoClock.getAsLong() - start));
    }

    public boolean isExpired() {
        return remaining() == 0;
    }

    /**
     * Waits uninterruptibly on a condition, preserving the thread's interrupt status. The condition belongs to the
     * socket stack's lock, which the caller must hold.
     */
    void awaitUninterruptibly(SocketStack host, StackCondition condition) {
        boolean isInterrupted = Thread.interrupted();
        try {
            awaitInterruptibly(host, condition);
        } catch (InterruptedException e) {
            isInterrupted = true;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Waits on a condition with the interrupt semantics of JDK sockets: virtual threads are interruptible, and platform
     * threads are not.
     *
     * @throws InterruptedIOException if a virtual thread is interrupted. {@link java.net.Socket} and
     *     {@link java.net.ServerSocket} then close themselves
     */
    public void await(SocketStack host, StackCondition condition) throws InterruptedIOException {
        if (!Thread.currentThread().isVirtual()) {
            awaitUninterruptibly(host, condition);
            return;
        }
        try {
            awaitInterruptibly(host, condition);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private void awaitInterruptibly(SocketStack host, StackCondition condition) throws InterruptedException {
        long nanos = remaining();
        waited += nanos - host.await(condition, nanos);
    }
}
