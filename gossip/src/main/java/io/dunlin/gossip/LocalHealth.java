package io.dunlin.gossip;

import java.time.Duration;

/**
 * Lifeguard's local health score, which estimates how reliable this member's own observations are. A score of 0 is
 * healthy. The score rises with each sign of a local fault: a probe gets neither an ack nor the expected nacks, or a
 * peer suspects this member. Each successful probe lowers the score by one. A member with a high score probes less
 * often and uses longer timeouts.
 */
final class LocalHealth {
    private final int max;
    private volatile int score;

    /**
     * Creates a health score that ranges from 0 to {@code awarenessMax} − 1. If {@code awarenessMax} is 1, the score is
     * always 0.
     */
    LocalHealth(int awarenessMax) {
        this.max = awarenessMax - 1;
    }

    /** Returns the current score. Thread-safe. */
    int score() {
        return score;
    }

    void degrade(int by) {
        score = Math.min(max, score + by);
    }

    void improve() {
        score = Math.max(0, score - 1);
    }

    /** Scales a timeout or interval by the health score. Returns {@code duration * (score + 1)}, in nanoseconds. */
    long scale(Duration duration) {
        return duration.toNanos() * (score + 1);
    }
}
