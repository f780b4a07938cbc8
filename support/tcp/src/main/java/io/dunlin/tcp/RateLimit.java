package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/** Limits an event to a fixed number of occurrences per second. */
final class RateLimit {
    private final int maxPerSecond;
    private long second;
    private int count;

    RateLimit(int maxPerSecond) {
        this.maxPerSecond = maxPerSecond;
    }

    /** Counts an occurrence, and returns whether it is within the limit. */
    boolean allows(long nowNanos) {
        long current = nowNanos / TimeUnit.SECONDS.toNanos(1);
        count = current == second ? count + 1 : 1;
        second = current;
        return count <= maxPerSecond;
    }
}
