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

    /** Until the first congestion event, the window grows at least by this factor per round trip, as on Linux. */
    private static final double MIN_EXPLORATION = 1.05;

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

    private boolean hasMetCongestion;

    // The state that undo restores.
    private boolean hadMetCongestion;
    private float savedWindow;
    private float savedThreshold;
    private float savedLastMaxWindow;

    // How the sender has used the window in the round trip that ends with the ACK of usageEnd (RFC 7661).
    private boolean isFull;
    private int maxInFlight;
    private int usageEnd;

    /**
     * Initializes the congestion window.
     *
     * @param segment the maximum segment size, in bytes
     * @param isLossy whether the handshake needed more than one retransmission (RFC 6928 section 2)
     */
    void begin(int segment, boolean isLossy) {
        this.segment = segment;
        this.window = (double) (isLossy ? 1 : INITIAL_SEGMENTS) * segment;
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

    /** Records the number of bytes in flight after a segment was sent. */
    void onSent(int inFlight, int unacknowledged, int next) {
        boolean isNewRound = maxInFlight == 0 || !Sequence.isBefore(unacknowledged, usageEnd);
        if (isNewRound || !isFull && inFlight > maxInFlight) {
            isFull = false;
            maxInFlight = inFlight;
            usageEnd = next;
        }
    }

    /** Records that a segment has to wait for the congestion window. */
    void onWindowFull(int inFlight, int next) {
        isFull = true;
        maxInFlight = inFlight;
        usageEnd = next;
    }

    /**
     * Grows the congestion window for newly acknowledged data, if the window limits the sender. In slow start, it grows
     * to twice the data in flight.
     *
     * @param bytes the number of newly acknowledged bytes
     * @param acknowledged the cumulative acknowledgment number
     * @param next the next sequence number to send
     * @param rttSample the RTT sample in nanoseconds, or 0 if there is none
     */
    void onAck(int bytes, int acknowledged, int next, long rttSample, long nowNanos, RttEstimator rtt) {
        if (!isFull && (!isSlowStart() || window >= 2.0 * maxInFlight)) {
            return;
        }
        if (isSlowStart()) {
            int divisor = hyStart.divisor(acknowledged, next, rttSample);
            if (divisor > 0) {
                window = Math.min(slowStartThreshold, window + (double) bytes / divisor);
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
        double target = Math.clamp(cubic, hasMetCongestion ? window : MIN_EXPLORATION * window, 1.5 * window);
        reno += RENO * bytes * segment / window;
        window = Math.min(MAX_WINDOW, Math.max(reno, window + (target - window) * bytes / window));
    }

    /** Reduces the window after a congestion event. Called at most once per round trip. */
    void onCongestion() {
        hasMetCongestion = true;
        lastMaxWindow = window < lastMaxWindow ? window * (1 + BETA) / 2 : window;
        window = Math.max(window * BETA, (double) MIN_SEGMENTS * segment);
        slowStartThreshold = window;
        epoch = -1;
    }

    /**
     * Reduces the window to one segment after a retransmission timeout (RFC 5681 section 3.1, RFC 9438 section 4.8).
     *
     * @param isNewEvent whether the slow start threshold has not been reduced for this loss yet
     */
    void onTimeout(boolean isNewEvent) {
        if (isNewEvent) {
            onCongestion();
        }
        window = segment;
        lastMaxWindow = 0;
        hasMetCongestion = false; // The path may have changed, so its capacity is explored again.
        epoch = -1;
        hyStart.reset();
    }

    /** Remembers the state before a loss recovery. */
    void save() {
        hadMetCongestion = hasMetCongestion;
        savedWindow = (float) window;
        savedThreshold = (float) slowStartThreshold;
        savedLastMaxWindow = (float) lastMaxWindow;
    }

    /** Restores the saved state, because nothing was lost (RFC 9438 section 4.9). */
    void undo() {
        window = Math.max(window, savedWindow);
        slowStartThreshold = Math.max(slowStartThreshold, savedThreshold);
        lastMaxWindow = savedLastMaxWindow;
        hasMetCongestion = hadMetCongestion;
        epoch = -1;
    }

    /**
     * Adjusts the window before data is sent with nothing else in flight. The estimate of the path's capacity becomes
     * stale, so each timeout of idle time halves the window, down to the initial window (RFC 2861 section 3).
     */
    void onRestart(long idleNanos, long timeout) {
        if (idleNanos <= timeout) {
            epoch = epoch < 0 ? epoch : epoch + idleNanos; // The window must not grow for time in which it was unused.
            return;
        }
        slowStartThreshold = Math.max(slowStartThreshold, 0.75 * window);
        double initial = Math.min(window, (double) INITIAL_SEGMENTS * segment);
        window = Math.max(initial, Math.scalb(window, -Math.clamp(idleNanos / timeout, 1, Integer.SIZE)));
        epoch = -1;
        hyStart.reset();
    }
}
