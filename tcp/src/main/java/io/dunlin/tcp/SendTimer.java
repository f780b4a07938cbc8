package io.dunlin.tcp;

/** When a {@link Sender} does something unasked, and what. */
final class SendTimer {
    private static final long NEVER = Long.MAX_VALUE;

    private Reason reason = Reason.NOTHING;
    private long due = NEVER;

    /** What it waits for. */
    enum Reason {
        NOTHING,
        /** Nothing has arrived for too long (RFC 6298). */
        TIMEOUT,
        /** A tail may be lost: one more segment has the other side say so (RFC 8985 section 7). */
        PROBE,
        /** A segment may only have been overtaken (RFC 8985 section 6.3). */
        REORDERING,
        /** The other side has no room (RFC 9293 section 3.8.6.1). */
        ROOM,
        /** The window is open, but too small to be worth a segment: what fits is sent after all (RFC 9293 section 3.8.6.2.1, rule 4). */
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

    /** Whether it waits for the peer's window, not for an acknowledgment. */
    boolean isForWindow() {
        return reason == Reason.ROOM || reason == Reason.OVERRIDE;
    }

    long due() {
        return due;
    }

    /** Returns what is due now, once. */
    Reason take(long nowNanos) {
        if (nowNanos < due) {
            return Reason.NOTHING;
        }
        Reason taken = reason;
        clear();
        return taken;
    }
}
