package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a receiver may briefly hold the ACK that RFC 5681 section 4.2 asks for after two segments. A held ACK
 * is merged with the next one, or piggybacked on a reply, which saves both nodes a system call and a wake-up.
 *
 * <p>Holding an ACK stalls a sender that is waiting for it, and the receiver does not know the sender's window. It
 * therefore learns an <em>allowance</em>, which is the number of bytes that it may leave unacknowledged:
 *
 * <ol>
 *   <li>The allowance starts at 0, and grows by a small fraction of the received data. It thus stays far below the
 *       congestion window of a sender in slow start.
 *   <li>Loss, a congestion mark or an idle period resets it, because each of them shrinks the sender's window.
 *   <li>A hold that times out also resets it, and halves its growth rate. A sender with a small window is therefore
 *       stalled ever more rarely.
 *   <li>A sender that uses up the maximum allowance has shown that its window is large, and restores the growth rate.
 * </ol>
 */
final class HeldAcks {
    /** The time after which a held ACK is due. */
    static final long TIMEOUT = TimeUnit.MILLISECONDS.toNanos(1);

    /** The longest time for which an ACK is held. On a silent stack, the timer thread runs timers up to 4 ms late. */
    static final long MAX_DELAY = TIMEOUT + TimeUnit.MILLISECONDS.toNanos(4);

    /** The largest number of bytes that may stay unacknowledged. */
    static final int MAX_ALLOWANCE = 256 << 10;

    /** Half of the minimum retransmission timeout, after which an idle sender restarts with its initial window. */
    private static final long IDLE = TimeUnit.MILLISECONDS.toNanos(100);

    // The allowance is between 1/64 and 1/16,384 of the bytes received since the last reset.
    private static final int MIN_SHIFT = 6;
    private static final int MAX_SHIFT = 14;

    private long received;
    private long lastReceivedAt;
    private int shift = MIN_SHIFT;

    /** Records in-order data. */
    void onData(int bytes, long nowNanos) {
        received = nowNanos - lastReceivedAt > IDLE ? bytes : received + bytes;
        lastReceivedAt = nowNanos;
    }

    /** Records a sign of congestion: missing, duplicate or marked data. */
    void onCongestion() {
        received = 0;
    }

    /** Records that neither more data nor a reply ended a hold. */
    void onTimeout() {
        received = 0;
        shift = Math.min(shift + 1, MAX_SHIFT);
    }

    /**
     * Returns whether the ACK for the given number of bytes may be held.
     *
     * @param window the size of the receive window, of which at most a quarter stays unacknowledged
     */
    boolean tryHold(int unacknowledged, int window) {
        long allowance = received >> shift;
        if (allowance >= MAX_ALLOWANCE && unacknowledged >= MAX_ALLOWANCE) {
            shift = MIN_SHIFT;
        }
        return unacknowledged < Math.min(allowance, Math.min(MAX_ALLOWANCE, window / 4));
    }
}
