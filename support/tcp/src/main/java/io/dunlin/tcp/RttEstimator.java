package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/** Estimates the round-trip time and computes the retransmission timeout (RFC 6298). */
final class RttEstimator {
    /**
     * The least time by which the timeout exceeds the round-trip time, equal to Linux's TCP_RTO_MIN. It takes the place
     * of the clock granularity in RFC 6298 section 2, so that a delayed ACK causes no timeout on a steady path.
     */
    private static final long MIN_MARGIN = TimeUnit.MILLISECONDS.toNanos(200);

    /** The maximum retransmission timeout, equal to Linux's TCP_RTO_MAX. */
    private static final long MAX_TIMEOUT = TimeUnit.SECONDS.toNanos(120);

    private static final long INITIAL_TIMEOUT = TimeUnit.SECONDS.toNanos(1);

    /** The timeout after a handshake that timed out and gave no sample (RFC 6298 section 5.7). */
    private static final long FALLBACK_TIMEOUT = TimeUnit.SECONDS.toNanos(3);

    private static final int MAX_BACKOFF = 16;

    private long smoothed;
    private long variation;
    private long minRtt;

    /**
     * The highest recent value of four times the variation. The variation itself forgets a delay within one round trip
     * if every ACK gives a sample (RFC 7323 section 4.2), so this value decays only once per round trip.
     */
    private long margin;

    /**
     * The most that a sample counts for. Unlike a kernel, this stack pauses with its JVM, and a sample that spans a pause
     * would delay the next retransmission by minutes. On a path that really is slow, the limit rises with each round trip.
     * This field and the backoff are short to keep an idle connection small.
     */
    private short maxSampleSeconds = (short) TimeUnit.NANOSECONDS.toSeconds(FALLBACK_TIMEOUT);

    private long nextDecay;
    private long timeout = INITIAL_TIMEOUT;
    private short backoff;

    /** Updates the estimate with a positive RTT sample. Only a sample ends the backoff (Karn's algorithm). */
    void measure(long elapsed, long nowNanos) {
        if (nowNanos >= nextDecay) {
            long maxSample = Math.clamp(2 * timeout, FALLBACK_TIMEOUT, MAX_TIMEOUT);
            maxSampleSeconds = (short) TimeUnit.NANOSECONDS.toSeconds(maxSample);
            nextDecay = nowNanos + Math.min(elapsed, maxSample);
            margin -= margin / 4;
        }
        long sample = Math.min(elapsed, TimeUnit.SECONDS.toNanos(maxSampleSeconds));
        if (smoothed == 0) {
            smoothed = sample;
            variation = sample / 2;
            minRtt = elapsed;
        } else {
            variation = (3 * variation + Math.abs(smoothed - sample)) / 4;
            smoothed = (7 * smoothed + sample) / 8;
            minRtt = Math.min(minRtt, elapsed);
        }
        margin = Math.max(margin, 4 * variation);
        timeout = smoothed + Math.max(MIN_MARGIN, margin);
        backoff = 0;
    }

    /** Sets the timeout for a connection whose handshake gave no sample. */
    void fallBack() {
        timeout = FALLBACK_TIMEOUT;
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
        return minRtt;
    }

    /** Returns the retransmission timeout, which doubles each time it expires (RFC 6298 section 5.5). */
    long timeout() {
        return Math.min(MAX_TIMEOUT, timeout << backoff);
    }

    void backOff() {
        backoff = (short) Math.min(backoff + 1, MAX_BACKOFF);
    }

    /** Ends the backoff of zero window probes, which says nothing about the path. */
    void resetBackoff() {
        backoff = 0;
    }
}
