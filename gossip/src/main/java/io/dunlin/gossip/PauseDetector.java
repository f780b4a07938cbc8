package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;

/**
 * Detects pauses of the local process, such as a stop signal, a garbage collection or a system suspend. A pause is
 * assumed when a task runs much later than scheduled. After a pause, a response that seems to be missing may still be
 * unread in the socket buffer, so callers allow more time for it. This extends Lifeguard, which detects a local problem
 * only after responses have been missed.
 */
final class PauseDetector {
    /**
     * The divisor that derives the pause threshold from the probe timeout. If a task is delayed by more than that
     * threshold, the process is assumed to have been paused.
     */
    private static final int TOLERANCE_DIVISOR = 5;

    private final Clock clock;
    private final long toleranceNanos;

    PauseDetector(Clock clock, Profile profile, boolean enabled) {
        this.clock = clock;
        this.toleranceNanos = enabled ? profile.probeTimeout().toNanos() / TOLERANCE_DIVISOR : Long.MAX_VALUE;
    }

    /**
     * Returns whether a task that was due at {@code dueNanos} is running so late that the process must have been
     * paused.
     */
    boolean wasPaused(long dueNanos) {
        return clock.nanoTime() - dueNanos > toleranceNanos;
    }
}
