package io.dunlin.tcp;

/**
 * The single timer of a {@link Sender}. Depending on how it is armed, it acts as the retransmission, tail loss probe,
 * RACK reordering, persist or silly window override timer.
 */
final class SendTimer {
    private static final long NEVER = Long.MAX_VALUE;

    private Reason reason = Reason.NOTHING;
    private long due = NEVER;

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

    void set(Reason reason, long due) {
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
