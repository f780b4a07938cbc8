package io.dunlin.tcp;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The receive side of a TCP connection. It reassembles the byte stream, and advertises the receive window.
 * <pre>
 *      read | unread, acknowledged | unread, ACK deferred | open window | retracted window
 *       position()             committed                 next          edge            promised
 * </pre>
 * Acknowledged data can never be discarded, and there is no way to predict which application will stop reading. While
 * the {@link BufferBudget} is under memory pressure, received data is therefore acknowledged only when the application
 * reads it. An application that reads fast enough gets a full window. If the application stops reading, its
 * unacknowledged data is {@linkplain #prune discarded} and a zero window is advertised; the peer still has that data,
 * and retransmits it when the window reopens. Without memory pressure, {@code committed} equals {@code next} and
 * {@code edge} equals {@code promised}, as in standard TCP.
 */
final class Receiver {
    private final ReceiveBuffer buffer = new ReceiveBuffer();
    private final AckSchedule acks = new AckSchedule();
    private final ReceiveAllowance allowance;

    private int committed;
    private int next;

    /** The right edge of the window: data beyond it is dropped. */
    private int edge;

    /** The highest right edge of the receive window that has ever been advertised to the peer. */
    private int promised;

    /**
     * Whether received but unacknowledged data was discarded to free memory. If so, a zero window is advertised and no
     * further data is acknowledged until the application has drained the buffer.
     */
    private boolean isPruned;

    private boolean hasRetracted;

    /**
     * Whether the application has peeked at data that it has not yet consumed. Such data must not be discarded to free
     * memory.
     */
    private boolean isPeeked;

    private int shift;
    private int segment;
    private int lastAcknowledged;

    /**
     * The range of duplicate data to report once as a D-SACK block (RFC 2883). If the left and right edges are equal,
     * there is nothing to report.
     */
    private int duplicateLeft;

    private int duplicateRight;

    Receiver(BufferBudget budget) {
        this.allowance = new ReceiveAllowance(budget);
    }

    /**
     * Initializes the receiver from the peer's SYN.
     *
     * @param next the next expected sequence number
     * @param shift the window scale shift count for advertised windows, or 0 if the peer does not support window
     *     scaling
     * @param segment the maximum segment size, in bytes
     */
    void begin(int next, int shift, int segment) {
        this.next = next;
        this.committed = next;
        this.lastAcknowledged = next;
        this.edge = next;
        this.promised = next;
        this.shift = shift;
        this.segment = segment;
        allowance.fit(segment);
    }

    /** Returns the next expected sequence number, which is the end of the in-order data. */
    int next() {
        return next;
    }

    /** Returns the acknowledgment number to send. */
    int committed() {
        return committed;
    }

    /** Returns the acknowledgment number of the last segment that was sent. */
    int lastAcknowledged() {
        return lastAcknowledged;
    }

    /** Returns the maximum segment size, in bytes. */
    int segment() {
        return segment;
    }

    AckSchedule acks() {
        return acks;
    }

    /** Returns the sequence number of the first unread byte. */
    int position() {
        return next - buffer.size();
    }

    /** Returns whether the ACK for some in-order data is being deferred because of memory pressure. */
    boolean isDeferringAck() {
        return committed != next;
    }

    /**
     * Returns whether the receive window has been shrunk, so that the peer may have sent data beyond its current right
     * edge.
     */
    boolean isRetracted() {
        return isPruned || edge != promised;
    }

    boolean isPruned() {
        return isPruned;
    }

    /** Returns the window to advertise in an initial SYN. */
    int initialWindow() {
        return Math.min(allowance.limit(), 0xffff);
    }

    /** Returns whether a segment passes the acceptability test of RFC 9293 section 3.10.7.4. */
    boolean isInWindow(Segment segment) {
        int length = segment.length();
        if (length == 0) {
            return !Sequence.isBefore(segment.sequence, committed) && !Sequence.isAfter(segment.sequence, promised);
        }
        int last = segment.sequence + length;
        return Sequence.isAfter(last, committed)
                && Sequence.isBefore(segment.sequence, Sequence.later(promised, next + 1));
    }

    /** Returns whether a segment is a keep-alive probe. A zero-window probe looks the same, but meets a closed window. */
    boolean isKeepAliveProbe(Segment segment) {
        return segment.sequence == next - 1
                && segment.length() == 0
                && promised - next >= 1 << shift
                && available() == 0;
    }

    /**
     * Returns whether an empty segment has an old sequence number only because the peer's view of the receive window is
     * outdated. The peer clamps the sequence number of empty segments to the right window edge that it last saw. That
     * edge can lag behind the data already accepted, because scaled windows are rounded down (RFC 7323 section 2.4) or
     * because the window was shrunk.
     *
     * <p>Such a segment falls before the window, but its ACK field must still be processed. Otherwise two peers in this
     * state would reject each other's ACKs forever.
     */
    boolean isBehindStaleEdge(Segment segment) {
        int behind = committed - segment.sequence;
        return behind > 0 && behind < (hasRetracted ? TcpStack.MAX_WINDOW : 1 << shift);
    }

    @Nullable
    OutOfOrderRanges outOfOrder() {
        return buffer.outOfOrder();
    }

    int duplicateLeft() {
        return duplicateLeft;
    }

    int duplicateRight() {
        return duplicateRight;
    }

    // ------------------------------------------------------------------ incoming segments

    /** Stores the part of a segment's data that lies within the window and fits the memory budget. */
    void receive(Segment segment, long nowNanos) {
        int from = segment.sequence;
        int to = from + segment.dataLength;
        if (!Sequence.isAfter(to, next)) {
            if (!Sequence.isAfter(to, committed)) {
                duplicateLeft = from;
                duplicateRight = to;
            }
            acks.onCongestion();
            acks.sendNow();
            return;
        }
        int begin = Sequence.later(from, next);
        int end = Sequence.isAfter(to, edge) ? edge : to;
        if (end - position() > buffer.capacity()) {
            end = position() + reserveCapacity(end - position());
        }
        int bytes = end - begin;
        if (bytes <= 0) {
            acks.sendNow();
            return;
        }
        OutOfOrderRanges ahead = buffer.outOfOrder();
        boolean hadGaps = ahead != null;
        if (ahead != null && ahead.contains(from, to)) {
            duplicateLeft = from;
            duplicateRight = to;
        }
        int before = next;
        next = buffer.put(next, begin, segment, begin - from, bytes);
        // Acknowledge immediately if data is missing or a gap was filled (RFC 5681 section 4.2).
        boolean isIrregular = hadGaps || next == before || end != to;
        if (isIrregular) {
            acks.sendNow();
        }
        if (isIrregular || segment.isMarked) {
            acks.onCongestion();
        } else {
            acks.onData(bytes, this.segment, nowNanos);
        }
        commit(nowNanos);
    }

    /**
     * Returns the receive buffer capacity that the memory budget allows, up to {@code needed} bytes. If the result is
     * less than {@code needed}, the receive window is also shrunk, because any further data would be dropped.
     */
    private int reserveCapacity(int needed) {
        int granted = allowance.request(needed, buffer.capacity());
        if (granted < needed) {
            edge = position() + granted;
            hasRetracted = true;
        }
        return granted;
    }

    /** Reopens the window of a starved connection if there is memory now. */
    void retryAllocation() {
        if (allowance.tryRecover(buffer.capacity())) {
            acks.sendNow();
        }
    }

    /**
     * Advances the acknowledgment number to cover the received in-order data. Under memory pressure, most data is
     * acknowledged only after the application has read it.
     */
    void commit(long nowNanos) {
        if (isPruned) {
            return;
        }
        int unread = buffer.size();
        int allowed = unread <= ReceiveAllowance.ALWAYS_ACKNOWLEDGED || edge != promised
                ? ReceiveAllowance.ALWAYS_ACKNOWLEDGED
                : allowance.acknowledgeable();
        commitTo(position() + Math.min(unread, allowed), nowNanos);
    }

    /**
     * Advances the acknowledgment number to cover all in-order data, regardless of memory pressure. That data can then
     * no longer be discarded.
     */
    void commitAll(long nowNanos) {
        commitTo(next, nowNanos);
    }

    private void commitTo(int sequence, long nowNanos) {
        if (Sequence.isAfter(sequence, committed)) {
            acks.add(sequence - committed, segment, allowance.limit(), nowNanos);
            committed = sequence;
        }
    }

    /**
     * Processes the peer's FIN. The FIN must be next in sequence, and the acknowledgment number must already cover all
     * preceding data.
     */
    void receiveFin() {
        committed = ++next;
        edge = Sequence.later(edge, next);
        promised = Sequence.later(promised, edge);
        acks.sendNow();
    }

    // ------------------------------------------------------------------ memory

    ReceiveBuffer buffer() {
        return buffer;
    }

    ReceiveAllowance allowance() {
        return allowance;
    }

    /**
     * Frees as much receive buffer memory as possible, because the application has stopped reading.
     *
     * <p>One unacknowledged segment is kept, so that there is new data to acknowledge when the application resumes. By
     * then the peer has backed off its retransmission timer. A window update alone does not make Linux retransmit, but
     * an ACK of new data does.
     */
    void prune(long nowNanos) {
        if (isPruned || isPeeked) {
            return;
        }
        commit(nowNanos);
        if (buffer.size() <= allowance.minLimit() && edge == promised) {
            // No data was dropped and the buffer is small, so acknowledge everything instead of forcing a
            // retransmission.
            commitAll(nowNanos);
        }
        if (isDeferringAck()) {
            int position = position();
            int kept = committed - position + Math.min(next - committed, segment);
            buffer.truncate(kept);
            next = position + kept;
            edge = next;
            isPruned = true;
            hasRetracted = true;
            acks.sendNow();
        } else {
            buffer.truncate(buffer.size()); // Discard only out-of-order data, as RFC 2018 section 8 permits.
        }
        allowance.onStalled(isPruned);
    }

    /** Discards all buffered data when the connection is aborted. */
    void discard() {
        buffer.truncate(0);
        committed = next;
    }

    // ------------------------------------------------------------------ reading

    /**
     * Returns the number of readable bytes, excluding those that may still be discarded under memory pressure. Returns
     * 0 only if no data is readable.
     */
    int available() {
        return isPruned ? buffer.size() : buffer.size() - (next - committed);
    }

    int peek(byte[] into, int at, int bytes) {
        int copied = buffer.peek(into, at, bytes);
        isPeeked = copied > 0;
        return copied;
    }

    int peek(ByteBuffer into) {
        int copied = buffer.peek(into);
        isPeeked = copied > 0;
        return copied;
    }

    void skip(int bytes, long nowNanos) {
        isPeeked = false;
        int consumed = Math.min(bytes, buffer.size());
        if (consumed == 0) {
            return;
        }
        buffer.skip(consumed);
        if (isPruned && buffer.size() == 0) {
            isPruned = false;
            acks.sendNow();
        }
        commit(nowNanos);
        if (buffer.size() == 0) {
            acks.onDrained();
        }
        retryAllocation();
        if (allowance.onRead(consumed, buffer.capacity()) && edge - position() <= allowance.limit()) {
            buffer.shrinkTo(allowance.limit());
        }
        int window = Math.min(allowance.window(buffer.capacity()), 0xffff << shift);
        int opened = desiredEdge(shift) - edge;
        if (!isPruned && opened >= Math.min(window / 2, 4 * segment) && edge - next < window / 2) {
            acks.sendNow(); // The peer may be waiting for a window update.
        }
    }

    // ------------------------------------------------------------------ advertising

    /**
     * Returns the receive window to advertise in the next outgoing segment, relative to {@link #committed}. The scaled
     * window is rounded down, because rounding up would advance the right edge with every ACK and let the peer grow the
     * buffer without bound (RFC 7323 section 2.4).
     *
     * @param isSyn whether the segment is a SYN, whose window is not scaled
     */
    int advertiseWindow(boolean isSyn) {
        acks.onSent();
        lastAcknowledged = committed;
        if (isPruned) {
            return 0;
        }
        int unit = isSyn ? 0 : shift;
        int desired = desiredEdge(unit);
        // Avoid the silly window syndrome (RFC 9293 section 3.8.6.2.2).
        if (desired - edge >= Math.min(allowance.window(buffer.capacity()) / 2, segment)) {
            edge = desired;
            promised = Sequence.later(promised, edge);
        }
        return Math.min(0xffff, edge - committed >>> unit);
    }

    /** Returns the right edge that the free space allows, as far as a window with the given scale reaches. */
    private int desiredEdge(int unit) {
        return committed + Math.min(position() + allowance.window(buffer.capacity()) - committed, 0xffff << unit);
    }

    /** Clears the pending D-SACK block after it has been sent. */
    void clearDuplicate() {
        duplicateLeft = duplicateRight;
    }
}
