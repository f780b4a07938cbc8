package io.dunlin.node.packet.workers;

/**
 * Measures whether busy polling makes packets arrive sooner. A client that waits for each response sends faster when
 * the worker polls. A client that keeps its own pace does not, and polling then only fills the pauses between its
 * requests. This class compares the mean gap between packets in each trial with the gap while the worker last slept.
 * Confined to the worker's thread.
 */
final class PollingBenefit {
    /** The number of packets over which the gap is averaged while polling. */
    static final int TRIAL_PACKETS = 256;

    /** The number of consecutive trials without a gain after which polling is suspended. */
    static final int MAX_FAILED_TRIALS = 2;

    static final int MIN_SUSPENSION = 512;
    static final int MAX_SUSPENSION = 16_384;

    /** Polling through a gap that is shorter than this costs no more than sleeping and waking up. */
    private static final long CHEAP_GAP_NANOS = 10_000;

    /** Polling must shorten the gap by at least the reciprocal of this number. */
    private static final int MIN_GAIN_DIVISOR = 16;

    /** The gaps while sleeping, whose sum and count are halved whenever they cover two trials. */
    private long sleepingNanos;

    private int sleepingPackets;
    private long trialNanos;
    private int trialPackets;
    private int failedTrials;
    private int nextSuspension = MIN_SUSPENSION;

    /** Records the gap before a packet for which the worker did not poll. */
    void onSleepingGap(long nanos) {
        sleepingNanos += nanos;
        if (++sleepingPackets == 2 * TRIAL_PACKETS) {
            sleepingNanos /= 2;
            sleepingPackets /= 2;
        }
    }

    /**
     * Records the gap before a packet for which the worker polled.
     *
     * @return the number of packets for which polling should be suspended, or 0 if it should continue
     */
    int onPollingGap(long nanos) {
        trialNanos += nanos;
        if (++trialPackets < TRIAL_PACKETS) {
            return 0;
        }
        long polling = trialNanos / TRIAL_PACKETS;
        long sleeping = sleepingNanos / Math.max(1, sleepingPackets);
        trialNanos = 0;
        trialPackets = 0;
        if (polling < CHEAP_GAP_NANOS || polling <= sleeping - sleeping / MIN_GAIN_DIVISOR) {
            failedTrials = 0;
            nextSuspension = Math.max(nextSuspension / 2, MIN_SUSPENSION);
            return 0;
        }
        if (++failedTrials < MAX_FAILED_TRIALS) {
            return 0;
        }
        failedTrials = 0;
        int suspension = nextSuspension;
        nextSuspension = Math.min(4 * nextSuspension, MAX_SUSPENSION);
        return suspension;
    }
}
