package io.dunlin.common.pacing;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** Exponential backoff: a delay that doubles after each attempt, up to a maximum. Not thread-safe. */
public final class Backoff {
    private final long firstNanos;
    private final long maxNanos;
    private int doublings;

    public Backoff(Duration first, Duration max) {
        this.firstNanos = first.toNanos();
        this.maxNanos = max.toNanos();
    }

    /** Returns the delay after some doublings, in the unit of the arguments, for a caller that counts attempts itself. */
    public static long delay(long first, long max, int doublings) {
        return doublings < Long.numberOfLeadingZeros(first) ? Math.min(first << doublings, max) : max;
    }

    /** Returns the delay before the next attempt, without doubling it. */
    public Duration current() {
        return Duration.ofNanos(delay(firstNanos, maxNanos, doublings));
    }

    /** Returns the delay before the next attempt, and doubles it for the one after. */
    public Duration next() {
        Duration delay = current();
        doublings += delay.toNanos() < maxNanos ? 1 : 0;
        return delay;
    }

    /** Returns a random half to all of {@link #next}, in whole milliseconds, so that clients do not return together. */
    public Duration nextWithJitter(RandomGenerator random) {
        long millis = next().toMillis();
        return Duration.ofMillis(random.nextLong(millis / 2, millis));
    }

    /** Starts again with the first delay. */
    public void reset() {
        doublings = 0;
    }
}
