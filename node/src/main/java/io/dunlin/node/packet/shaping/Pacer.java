package io.dunlin.node.packet.shaping;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The rate limit of one endpoint in one direction, which all workers share. Unlike a plain token bucket, which can
 * only refuse, it tells each packet when it may depart.
 * Lock-free, and does not allocate.
 */
final class Pacer {
    /** The result of {@link #reserve} for a packet that must be dropped. */
    static final long REFUSED = -1;

    /** An idle endpoint may use this much of its rate at once, which also makes up for pauses of the node. */
    private static final long BURST_NANOS = Duration.ofMillis(100).toNanos();

    private static final long MAX_DELAY_NANOS = Duration.ofMillis(50).toNanos();

    /** At low rates, the queue still holds TCP's initial window (RFC 6928). */
    private static final int MIN_QUEUE_BYTES = 16 << 10;

    private static final long UNUSED = Long.MIN_VALUE;

    private final double nanosPerByte;
    private final long maxDelayNanos;

    /** The time by which everything granted so far would have been sent at the sustained rate. */
    private final AtomicLong busyUntil = new AtomicLong(UNUSED);

    Pacer(long bitsPerSecond) {
        this.nanosPerByte = Byte.SIZE * 1e9 / bitsPerSecond;
        this.maxDelayNanos = Math.max(MAX_DELAY_NANOS, nanosFor(MIN_QUEUE_BYTES));
    }

    private long nanosFor(long bytes) {
        return (long) Math.ceil(bytes * nanosPerByte);
    }

    /** Takes the bytes if they may depart at once, and returns whether they may. */
    boolean tryTake(long bytes, long nowNanos) {
        return take(nanosFor(bytes), BURST_NANOS, nowNanos) != REFUSED;
    }

    /** Takes the bytes and returns how many nanoseconds they must wait, or {@link #REFUSED} if too many wait already. */
    long reserve(int bytes, long nowNanos) {
        long cost = nanosFor(bytes);
        return take(cost, BURST_NANOS + maxDelayNanos + cost, nowNanos);
    }

    private long take(long cost, long maxBacklog, long nowNanos) {
        while (true) {
            long until = busyUntil.get();
            long backlog = cost + (until == UNUSED ? 0 : Math.max(0, until - nowNanos));
            if (backlog > maxBacklog) {
                return REFUSED;
            }
            if (busyUntil.compareAndSet(until, nowNanos + backlog)) {
                return Math.max(0, backlog - BURST_NANOS);
            }
        }
    }
}
