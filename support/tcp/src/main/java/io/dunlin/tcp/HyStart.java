package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/**
 * Implements HyStart++ (RFC 9406), which exits slow start before packet loss occurs by detecting an RTT increase
 * between rounds.
 */
final class HyStart {
    private static final long MIN_RTT_THRESHOLD = TimeUnit.MILLISECONDS.toNanos(4);
    private static final long MAX_RTT_THRESHOLD = TimeUnit.MILLISECONDS.toNanos(16);
    private static final int SAMPLES = 8;
    private static final int CSS_GROWTH_DIVISOR = 4;
    private static final int CSS_ROUNDS = 5;

    private boolean isStarted;
    private int roundEnd;
    private long lastRoundMinRtt = Long.MAX_VALUE;
    private long currentRoundMinRtt = Long.MAX_VALUE;
    private int samples;

    /** The remaining rounds of Conservative Slow Start, or 0 outside that phase. */
    private int cssRounds;

    private long baseline;

    /** Resets the state for the next slow start. */
    void reset() {
        isStarted = false;
        lastRoundMinRtt = Long.MAX_VALUE;
        currentRoundMinRtt = Long.MAX_VALUE;
        cssRounds = 0;
    }

    /**
     * Returns the factor by which congestion window growth is divided: 1 in slow start, or 4 in Conservative Slow
     * Start. Returns 0 if slow start has ended.
     *
     * @param acknowledged the cumulative acknowledgment number
     * @param next the next sequence number to send
     * @param rttSample the RTT sample in nanoseconds, or 0 if there is none
     */
    int divisor(int acknowledged, int next, long rttSample) {
        if (!isStarted || Sequence.isAfter(acknowledged, roundEnd)) {
            isStarted = true;
            roundEnd = next;
            lastRoundMinRtt = currentRoundMinRtt;
            currentRoundMinRtt = Long.MAX_VALUE;
            samples = 0;
            if (cssRounds > 0 && --cssRounds == 0) {
                return 0;
            }
        }
        if (rttSample > 0) {
            currentRoundMinRtt = Math.min(currentRoundMinRtt, rttSample);
            samples++;
            checkRttIncrease();
        }
        return cssRounds > 0 ? CSS_GROWTH_DIVISOR : 1;
    }

    private void checkRttIncrease() {
        if (samples < SAMPLES || lastRoundMinRtt == Long.MAX_VALUE) {
            return;
        }
        if (cssRounds == 0
                && currentRoundMinRtt
                        >= lastRoundMinRtt + Math.clamp(lastRoundMinRtt / 8, MIN_RTT_THRESHOLD, MAX_RTT_THRESHOLD)) {
            baseline = currentRoundMinRtt;
            cssRounds = CSS_ROUNDS;
        } else if (cssRounds > 0 && currentRoundMinRtt < baseline) {
            cssRounds = 0; // The RTT increase was spurious, so resume slow start.
        }
    }
}
