package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a {@link Receiver} sends an ACK.
 *
 * <ol>
 *   <li>Two segments are acknowledged at once (RFC 5681 section 4.2), unless {@link HeldAcks} allows a brief hold.
 *   <li>In a dialogue, the ACK for less data waits for the reply, which saves a packet. A connection is in a dialogue
 *       from the time that it answers promptly until a delayed ACK times out, as in Linux's ping-pong mode.
 *   <li>Otherwise, a small segment is acknowledged when the application has read it. No reply is expected, and the
 *       peer's next message may be waiting for this ACK because of Nagle's algorithm.
 * </ol>
 */
final class AckSchedule {
    /** The delayed ACK timeout, equal to the Linux minimum. RFC 9293 section 3.8.6.3 allows up to 500 ms. */
    private static final long ACK_DELAY = TimeUnit.MILLISECONDS.toNanos(40);

    private static final long NEVER = Long.MAX_VALUE;

    private final HeldAcks heldAcks = new HeldAcks();
    private int unacknowledged;
    private boolean isImmediate;
    private boolean isHeld;
    private boolean isInDialogue;
    private boolean hasSmallSegment;
    private long due = NEVER;

    /** The time until which outgoing data counts as a prompt reply. */
    private long replyDeadline;

    /** Records data that arrived in order, without a congestion mark. */
    void onData(int bytes, int segment, long nowNanos) {
        hasSmallSegment |= bytes % segment != 0;
        heldAcks.onData(bytes, nowNanos);
        replyDeadline = nowNanos + ACK_DELAY;
    }

    /** Records a sign of congestion: missing, duplicate or marked data. */
    void onCongestion() {
        heldAcks.onCongestion();
    }

    /**
     * Schedules the ACK for more bytes.
     *
     * @param segment the maximum segment size
     * @param window the size of the receive window
     */
    void add(int bytes, int segment, int window, long nowNanos) {
        unacknowledged += bytes;
        boolean isDue = unacknowledged >= 2 * segment;
        isHeld = isDue && heldAcks.tryHold(unacknowledged, window);
        isImmediate |= isDue && !isHeld;
        due = Math.min(due, nowNanos + (isHeld ? HeldAcks.TIMEOUT : ACK_DELAY));
    }

    /** Records that the application has read all data. */
    void onDrained() {
        isImmediate |= hasSmallSegment && !isHeld && !isInDialogue;
    }

    /** Records that new data is sent to the peer. */
    void onReply(long nowNanos) {
        isInDialogue |= nowNanos < replyDeadline;
    }

    /** Requests an immediate ACK instead of a delayed ACK. */
    void sendNow() {
        isImmediate = true;
    }

    /** Delays the next ACK, so that it is piggybacked on data that is about to be sent. */
    void sendWithData(long nowNanos) {
        isImmediate = false;
        due = nowNanos + ACK_DELAY;
    }

    /** Returns whether the caller must send an ACK now. */
    boolean poll(long nowNanos) {
        if (nowNanos < due) {
            return isImmediate;
        }
        if (isHeld) {
            heldAcks.onTimeout();
        } else {
            isInDialogue = false;
        }
        return true;
    }

    /** Records that a segment was sent, which carried the ACK. */
    void onSent() {
        unacknowledged = 0;
        hasSmallSegment = false;
        isHeld = false;
        isImmediate = false;
        due = NEVER;
    }

    long due() {
        return isImmediate ? 0 : due;
    }
}
