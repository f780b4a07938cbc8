package io.dunlin.kubernetes.client;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** Exponential backoff. Each pause is a random part of its ceiling, so that pods do not return at the same moment. */
final class Backoff {
    static final long FIRST_MILLIS = 500;
    static final long MAX_MILLIS = 10_000;

    private final RandomGenerator random;
    private long ceiling = FIRST_MILLIS;

    Backoff(RandomGenerator random) {
        this.random = random;
    }

    Duration next() {
        long millis = random.nextLong(ceiling / 2, ceiling);
        ceiling = Math.min(2 * ceiling, MAX_MILLIS);
        return Duration.ofMillis(millis);
    }

    void reset() {
        ceiling = FIRST_MILLIS;
    }
}
