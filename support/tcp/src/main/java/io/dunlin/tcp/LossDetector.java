package io.dunlin.tcp;

/**
 * Marks the segments of a {@link Scoreboard} as lost. With selective acknowledgments, it uses their send times (RACK, RFC
 * 8985 section 6). Without them, it counts duplicate ACKs (RFC 5681 section 3.2, RFC 6582).
 */
final class LossDetector {
    private static final int DUP_THRESHOLD = 3;
    private static final int MAX_REORDERING_STEPS = 16;

    /** The number of loss recoveries for which a widened reordering window is kept (RFC 8985 section 6.2). */
    private static final int REORDERING_PERSISTENCE = 16;

    /** The reordering window, in units of one quarter of the minimum RTT. */
    private int reorderingSteps = 1;

    private int recoveriesUntilReset;

    /** Without SACK, the number of segments that are known to have arrived after a gap. */
    private int duplicateAcks;

    int duplicateAcks() {
        return duplicateAcks;
    }

    /** Widens the reordering window, because the peer has received a segment twice. */
    void onNeedlessRetransmission() {
        reorderingSteps = Math.min(reorderingSteps + 1, MAX_REORDERING_STEPS);
        recoveriesUntilReset = REORDERING_PERSISTENCE;
    }

    void onRecovery() {
        if (recoveriesUntilReset > 0 && --recoveriesUntilReset == 0) {
            reorderingSteps = 1;
        }
    }

    /** Forgets the duplicate ACKs, because all segments are sent again. */
    void reset() {
        duplicateAcks = 0;
    }

    /** Runs RACK. Returns the time until more segments can be declared lost, or 0 if none is pending. */
    long detectByTime(Scoreboard scoreboard, Delivery delivery, RttEstimator rtt, boolean isRecovering, long nowNanos) {
        if (delivery.newestSent < 0 || scoreboard.isEmpty()) {
            return 0;
        }
        long latest = delivery.rttSample > 0 ? delivery.rttSample : rtt.smoothed();
        boolean isCertain = !delivery.isReordered && (isRecovering || scoreboard.sackedCount() >= DUP_THRESHOLD);
        long reorderingWindow = isCertain ? 0 : Math.min(reorderingSteps * rtt.minRtt() / 4, rtt.smoothed());
        return scoreboard.findLost(delivery, latest + reorderingWindow, nowNanos);
    }

    /** Counts a duplicate ACK of a peer without SACK. The third one marks the first segment as lost. */
    void onDuplicateAck(Scoreboard scoreboard, boolean isRecovering) {
        duplicateAcks = Math.clamp(scoreboard.count() - 1, 0, duplicateAcks + 1);
        if (duplicateAcks >= DUP_THRESHOLD && !isRecovering) {
            scoreboard.markFirstLost();
        }
    }

    /** Processes an ACK of a peer without SACK. During a recovery, it stops at the next lost segment. */
    void onAdvance(Scoreboard scoreboard, int segments, boolean isRecovering) {
        duplicateAcks = isRecovering ? Math.max(0, duplicateAcks - Math.max(0, segments - 1)) : 0;
        if (isRecovering && segments > 0) {
            scoreboard.markFirstLost();
        }
    }
}
