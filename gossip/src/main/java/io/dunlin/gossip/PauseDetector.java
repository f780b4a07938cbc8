package io.dunlin.gossip;

import io.dunlin.gossip.transport.Clock;

/**
 * Detects that the local process was paused (a stopped process, a garbage collection, a suspended laptop) by noticing
 * that a task runs much later than scheduled. A response that appears to be missing may then be unread in the socket
 * buffer, so callers allow more time for it. This extends Lifeguard, which detects a local problem only after responses
 * have been missed.
 */
final class PauseDetector {
    /**
     * The process is assumed to have been paused if a task runs late by more than the probe timeout divided by this
     * value.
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
