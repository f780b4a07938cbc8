package io.dunlin.common.pacing;

import java.util.concurrent.TimeUnit;

/** A rate limit that allows bursts. It starts full, and does not allocate. Not thread-safe. */
public final class TokenBucket {
    private final int perSecond;

    /** The parts of a token. There is one for each tick of the clock in a second, so that no refill is rounded. */
    private final long token;

    private final long capacity;
    private long level;
    private long refilledAt;

    /**
     * Creates a full bucket.
     *
     * @param clockUnit the unit of the times that the caller passes, which are from a monotonic clock with any origin
     */
    public TokenBucket(int perSecond, int burst, TimeUnit clockUnit) {
        this.perSecond = perSecond;
        this.token = clockUnit.convert(1, TimeUnit.SECONDS);
        this.capacity = burst * token;
        this.level = capacity;
    }

    /** Returns whether that many tokens are available, without taking them. */
    public boolean has(int tokens, long now) {
        long elapsed = now - refilledAt;
        if (level == capacity || elapsed > 0) {
            boolean isFull = level == capacity || elapsed > (capacity - level) / perSecond;
            level = isFull ? capacity : level + elapsed * perSecond;
            refilledAt = now;
        }
        return level >= tokens * token;
    }

    /** Takes one token. Returns false if there is none. */
    public boolean take(long now) {
        return take(1, now);
    }

    /** Takes that many tokens. Returns false, and takes none, if there are fewer. */
    public boolean take(int tokens, long now) {
        boolean isAvailable = has(tokens, now);
        level -= isAvailable ? tokens * token : 0;
        return isAvailable;
    }
}
