package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/**
 * Exits slow start before packets are lost, when the RTT increases from one round to the next (HyStart++, RFC 9406).
 */
final class SlowStartExit {
    private static final long LEAST_RISE = TimeUnit.MILLISECONDS.toNanos(4);
    private static final long MOST_RISE = TimeUnit.MILLISECONDS.toNanos(16);
    private static final int SAMPLES = 8;
    private static final int SLOWER = 4;
    private static final int SLOWER_ROUNDS = 5;

    private boolean isBegun;
    private int roundEnd;
    private long before = Long.MAX_VALUE;
    private long now = Long.MAX_VALUE;
    private int samples;

    /** The remaining rounds of Conservative Slow Start, or 0 outside that phase. */
    private int slowerRounds;

    private long baseline;

    /** Resets the state for the next slow start. */
    void reset() {
        isBegun = false;
        before = Long.MAX_VALUE;
        now = Long.MAX_VALUE;
        slowerRounds = 0;
    }

    /**
     * Returns the divisor of the window's growth: 1 in slow start, 4 in Conservative Slow Start, or 0 if slow start is
     * over.
     *
     * @param acknowledged the cumulative acknowledgment number
     * @param next the next sequence number to send
     * @param time the RTT sample in nanoseconds, or 0 if there is none
     */
    int divisor(int acknowledged, int next, long time) {
        if (!isBegun || Sequence.isAfter(acknowledged, roundEnd)) {
            isBegun = true;
            roundEnd = next;
            before = now;
            now = Long.MAX_VALUE;
            samples = 0;
            if (slowerRounds > 0 && --slowerRounds == 0) {
                return 0;
            }
        }
        if (time > 0) {
            now = Math.min(now, time);
            samples++;
            look();
        }
        return slowerRounds > 0 ? SLOWER : 1;
    }

    private void look() {
        if (samples < SAMPLES || before == Long.MAX_VALUE) {
            return;
        }
        if (slowerRounds == 0 && now >= before + Math.clamp(before / 8, LEAST_RISE, MOST_RISE)) {
            baseline = now;
            slowerRounds = SLOWER_ROUNDS;
        } else if (slowerRounds > 0 && now < baseline) {
            slowerRounds = 0; // The RTT increase was spurious, so resume slow start.
        }
    }
}
