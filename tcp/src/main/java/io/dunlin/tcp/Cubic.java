package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/** CUBIC congestion control (RFC 9438), with the slow start of RFC 5681 and RFC 9406. */
final class Cubic {
    /** The CUBIC constant C, in segments per second cubed. */
    private static final double STEEPNESS = 0.4;

    private static final double BETA = 0.7;

    /** The additive increase factor that keeps CUBIC at least as fast as Reno. */
    private static final double RENO = 3 * (1 - BETA) / (1 + BETA);

    /** The initial window, in segments (RFC 6928). */
    private static final int INITIAL_SEGMENTS = 10;

    private static final int MIN_SEGMENTS = 2;
    private static final double NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double MAX_WINDOW = 1 << 30;

    private final HyStart hyStart = new HyStart();
    private int segment;
    private double window;
    private double slowStartThreshold = MAX_WINDOW;

    /**
     * The congestion window before the last loss (W_max). The cubic function grows the window back toward this value.
     */
    private double lastMaxWindow;

    /** The start time of the current congestion avoidance epoch, or -1 if it has not started. */
    private long epoch = -1;

    private double secondsToLastMax;
    private double reno;

    /**
     * Initializes the congestion window.
     *
     * @param segment the maximum segment size, in bytes
     */
    void begin(int segment) {
        this.segment = segment;
        this.window = (double) INITIAL_SEGMENTS * segment;
    }

    /** Updates the maximum segment size after a change of the path MTU. */
    void segment(int bytes) {
        segment = bytes;
    }

    /** Returns the congestion window, in bytes. */
    int window() {
        return (int) window;
    }

    private boolean isSlowStart() {
        return window < slowStartThreshold;
    }

    /**
     * Grows the congestion window for newly acknowledged data. Called only while the sender is limited by the
     * congestion window.
     *
     * @param bytes the number of newly acknowledged bytes
     * @param acknowledged the cumulative acknowledgment number
     * @param next the next sequence number to send
     * @param rttSample the RTT sample in nanoseconds, or 0 if there is none
     */
    void onAck(int bytes, int acknowledged, int next, long rttSample, long nowNanos, RttEstimator rtt) {
        if (isSlowStart()) {
            int divisor = hyStart.divisor(acknowledged, next, rttSample);
            if (divisor > 0) {
                window = Math.min(MAX_WINDOW, window + (double) bytes / divisor);
                return;
            }
            slowStartThreshold = window;
        }
        if (epoch < 0) {
            epoch = nowNanos;
            lastMaxWindow = Math.max(lastMaxWindow, window);
            secondsToLastMax = Math.cbrt((lastMaxWindow - window) / segment / STEEPNESS);
            reno = window;
        }
        double seconds = (nowNanos - epoch + rtt.smoothed()) / NANOS - secondsToLastMax;
        double cubic = lastMaxWindow + STEEPNESS * seconds * seconds * seconds * segment;
        double target = Math.clamp(cubic, window, 1.5 * window);
        reno += RENO * bytes * segment / window;
        window = Math.min(MAX_WINDOW, Math.max(reno, window + (target - window) * bytes / window));
    }

    /** Reduces the window after a congestion event. Called at most once per round trip. */
    void onCongestion() {
        lastMaxWindow = window < lastMaxWindow ? window * (1 + BETA) / 2 : window;
        window = Math.max(window * BETA, (double) MIN_SEGMENTS * segment);
        slowStartThreshold = window;
        epoch = -1;
    }

    /** Reduces the window to one segment after a retransmission timeout (RFC 5681 section 3.1). */
    void onTimeout(int inFlight) {
        lastMaxWindow = Math.max(lastMaxWindow, window);
        slowStartThreshold = Math.max(inFlight * BETA, (double) MIN_SEGMENTS * segment);
        window = segment;
        epoch = -1;
        hyStart.reset();
    }

    /**
     * Reduces the congestion window to at most the initial window after an idle period, because the capacity estimate
     * is stale (RFC 5681 section 4.1).
     */
    void onIdle() {
        window = Math.min(window, (double) INITIAL_SEGMENTS * segment);
        epoch = -1;
        hyStart.reset();
    }
}
