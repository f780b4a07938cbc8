package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/** Estimates the round-trip time and computes the retransmission timeout (RFC 6298). */
final class RttEstimator {
    /**
     * The minimum retransmission timeout, equal to Linux's TCP_RTO_MIN. RFC 6298 recommends one second. Tail loss
     * probes are sent before this timeout expires.
     */
    private static final long MIN_TIMEOUT = TimeUnit.MILLISECONDS.toNanos(200);

    /** The maximum retransmission timeout, equal to Linux's TCP_RTO_MAX. */
    private static final long MAX_TIMEOUT = TimeUnit.SECONDS.toNanos(120);

    private static final long INITIAL_TIMEOUT = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_BACKOFF = 16;
    private static final int MAX_REORDERING_WINDOW = 16;

    private long smoothed;
    private long variation;
    private long minRtt = Long.MAX_VALUE;
    private long timeout = INITIAL_TIMEOUT;
    private int backoff;

    /** The RACK reordering window, in units of one quarter of the minimum RTT. */
    private int reorderingWindow = 1;

    /** Updates the estimate with an RTT sample, in nanoseconds. */
    void measure(long nanos) {
        long time = Math.max(1, nanos);
        minRtt = Math.min(minRtt, time);
        if (smoothed == 0) {
            smoothed = time;
            variation = time / 2;
        } else {
            variation = (3 * variation + Math.abs(smoothed - time)) / 4;
            smoothed = (7 * smoothed + time) / 8;
        }
        timeout = Math.clamp(smoothed + 4 * variation, MIN_TIMEOUT, MAX_TIMEOUT);
        backoff = 0;
    }

    boolean isKnown() {
        return smoothed > 0;
    }

    long smoothed() {
        return smoothed;
    }

    /** Returns the minimum RTT observed, or 0 if there is no sample yet. */
    long minRtt() {
        return minRtt == Long.MAX_VALUE ? 0 : minRtt;
    }

    /**
     * Returns the RACK reordering window, which is the extra delay that is tolerated before a segment is declared lost
     * (RFC 8985 section 6.2).
     */
    long reorderingWindow() {
        return Math.min(reorderingWindow * minRtt() / 4, smoothed);
    }

    /** Widens the reordering window after a spurious retransmission. */
    void widenReorderingWindow() {
        reorderingWindow = Math.min(reorderingWindow + 1, MAX_REORDERING_WINDOW);
    }

    /** Returns the retransmission timeout, which doubles each time it expires (RFC 6298 section 5.5). */
    long timeout() {
        return Math.min(MAX_TIMEOUT, timeout << Math.min(backoff, MAX_BACKOFF));
    }

    void backOff() {
        backoff++;
    }

    /** Resets the exponential backoff, because new data was acknowledged. */
    void resetBackoff() {
        backoff = 0;
    }
}
