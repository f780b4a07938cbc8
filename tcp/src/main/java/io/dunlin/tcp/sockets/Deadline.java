package io.dunlin.tcp.sockets;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.LongSupplier;

/**
 * The time limit of one blocking call, which may wait many times. Every wait can return early, so callers check their condition in a loop. Not thread-safe.
 *
 * <p>Time spent waiting counts even if the injected clock is frozen, so a call is bounded under a test's clock as well.
 */
final class Deadline {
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

    boolean isExpired() {
        return remaining() == 0;
    }

    /**
     * Waits for a condition of the host's lock, which the caller holds. An interrupt is not thrown, but the thread's
     * interrupt status is preserved.
     */
    void awaitUninterruptibly(SocketHost host, Condition condition) {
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
     * Waits as the JDK's sockets do: only a virtual thread can be interrupted.
     *
     * @throws InterruptedIOException if a virtual thread is interrupted. {@link java.net.Socket} and {@link java.net.ServerSocket} then close themselves
     */
    void await(SocketHost host, Condition condition) throws InterruptedIOException {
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

    private void awaitInterruptibly(SocketHost host, Condition condition) throws InterruptedException {
        long nanos = remaining();
        waited += nanos - host.await(condition, nanos);
    }
}
