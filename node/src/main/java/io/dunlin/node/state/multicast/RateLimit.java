package io.dunlin.node.state.multicast;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A rate limit that all workers share, implemented as a generic cell rate algorithm. A request is granted whole unless
 * the limit is already exceeded, so that a packet reaches either all members of a group or none, however large the group
 * is. Thread-safe, and does not allocate.
 */
public final class RateLimit {
    private static final long UNUSED = Long.MIN_VALUE;

    private final long nanosPerUnit;
    private final long burstNanos;

    /** The time by which everything granted so far would have been used up at the sustained rate. */
    private final AtomicLong busyUntil = new AtomicLong(UNUSED);

    public RateLimit(int perSecond, int burst) {
        this.nanosPerUnit = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.burstNanos = burst * nanosPerUnit;
    }

    /** Takes a number of units, or returns false if the limit is exceeded. */
    public boolean tryAcquire(int units, long nowNanos) {
        while (true) {
            long until = busyUntil.get();
            long backlog = until == UNUSED ? 0 : Math.max(0, until - nowNanos);
            if (backlog >= burstNanos) {
                return false;
            }
            if (busyUntil.compareAndSet(until, nowNanos + backlog + units * nanosPerUnit)) {
                return true;
            }
        }
    }
}
