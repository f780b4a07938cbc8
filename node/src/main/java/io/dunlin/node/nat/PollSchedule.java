package io.dunlin.node.nat;

import java.time.Duration;

/** Chooses how often a {@link PathAgent} polls. Each poll visits every peer, so a large cluster polls only as needed. */
final class PollSchedule {
    /** The interval at which activity, liveness and the host's routes are polled while paths are needed. */
    static final Duration ACTIVE = Duration.ofMillis(500);

    private static final Duration IDLE = Duration.ofSeconds(5);
    private static final int FEW_PEERS = 32;
    private static final int MAX_IDLE_FACTOR = 6;

    private PollSchedule() {}

    /**
     * Returns the interval between two polls.
     *
     * @param needsPaths whether any peer is not reached directly, or may not be
     * @param hasUsedPaths whether that has ever been so, for this node or for a peer that has sent it a frame
     */
    static Duration interval(int peers, boolean needsPaths, boolean hasUsedPaths) {
        if (needsPaths || hasUsedPaths && peers <= FEW_PEERS) {
            return ACTIVE;
        }
        return IDLE.multipliedBy(Math.clamp(peers / FEW_PEERS, 1, MAX_IDLE_FACTOR));
    }

    /** Returns the minimum time between two passes over changed peers, which is zero unless the cluster is large and idle. */
    static Duration spacing(Duration interval) {
        return interval.compareTo(IDLE) > 0 ? interval.dividedBy(MAX_IDLE_FACTOR) : Duration.ZERO;
    }
}
