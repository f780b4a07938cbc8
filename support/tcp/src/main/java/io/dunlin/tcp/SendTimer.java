package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/**
 * The single timer of a {@link Sender}. Depending on how it is armed, it acts as the retransmission, tail loss probe,
 * RACK reordering, persist or silly window override timer.
 */
final class SendTimer {
    private static final long NEVER = Long.MAX_VALUE;

    /** The longest time for which a receiver is assumed to delay an ACK (RFC 8985 section 7.2). */
    private static final long MAX_ACK_DELAY = TimeUnit.MILLISECONDS.toNanos(200);

    /** The upper end of the range that RFC 9293 section 3.8.6.2.1 recommends for the override timeout. */
    private static final long MAX_OVERRIDE_TIMEOUT = TimeUnit.SECONDS.toNanos(1);

    private Reason reason = Reason.NOTHING;
    private long due = NEVER;

    /** The time of the retransmission timeout, which a tail loss probe must not postpone. */
    private long timeoutAt;

    /** The kind of timeout for which the timer is armed. */
    enum Reason {
        NOTHING,
        /** The retransmission timeout (RFC 6298). */
        TIMEOUT,
        /** The tail loss probe timeout (RFC 8985 section 7). */
        PROBE,
        /**
         * The RACK reordering timer, which waits for a possibly reordered segment before declaring it lost (RFC 8985
         * section 6.3).
         */
        REORDERING,
        /** The persist timer, which probes a zero window (RFC 9293 section 3.8.6.1). */
        PERSIST,
        /**
         * The override timeout for silly window syndrome avoidance. When it expires, data is sent even though the
         * peer's window is small (RFC 9293 section 3.8.6.2.1, rule 4).
         */
        OVERRIDE
    }

    /**
     * Arms the timer for segments in flight, unless it is already running for them (RFC 6298 section 5.1).
     *
     * @param hasSent whether a segment was just sent, which is the new tail for a probe
     */
    void awaitAck(Recovery recovery, boolean hasSent, long nowNanos) {
        RttEstimator rtt = recovery.rtt();
        if (reason == Reason.NOTHING || isForWindow()) {
            timeoutAt = nowNanos + rtt.timeout();
        } else if (reason != Reason.PROBE || !hasSent) {
            return;
        }
        if (recovery.mayProbe()) {
            long ackDelay = recovery.scoreboard().count() == 1 ? MAX_ACK_DELAY : HeldAcks.MAX_DELAY;
            set(Reason.PROBE, Math.min(timeoutAt, nowNanos + 2 * rtt.smoothed() + ackDelay));
        } else {
            set(Reason.TIMEOUT, timeoutAt);
        }
    }

    /** Arms the timer for data that does not fit in the peer's window, unless it is already running for that. */
    void awaitWindow(boolean isClosed, long timeout, long nowNanos) {
        Reason wanted = isClosed ? Reason.PERSIST : Reason.OVERRIDE;
        if (reason != wanted) {
            set(wanted, nowNanos + (isClosed ? timeout : Math.min(timeout, MAX_OVERRIDE_TIMEOUT)));
        }
    }

    /** Arms the reordering timer, if the delay is positive. */
    void awaitReordered(long delay, long nowNanos) {
        if (delay > 0) {
            set(Reason.REORDERING, nowNanos + delay);
        }
    }

    private void set(Reason reason, long due) {
        this.reason = reason;
        this.due = due;
    }

    void clear() {
        set(Reason.NOTHING, NEVER);
    }

    boolean isFor(Reason reason) {
        return this.reason == reason;
    }

    /** Returns whether the timer is armed to wait for the peer's receive window to open, rather than for an ACK. */
    boolean isForWindow() {
        return reason == Reason.PERSIST || reason == Reason.OVERRIDE;
    }

    long due() {
        return due;
    }

    /** If the timer has expired, clears it and returns the kind of timeout. Otherwise returns {@code NOTHING}. */
    Reason poll(long nowNanos) {
        if (nowNanos < due) {
            return Reason.NOTHING;
        }
        Reason expired = reason;
        clear();
        return expired;
    }
}
