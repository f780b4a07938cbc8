package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The receiving direction of a connection: reassembles the stream, advertises the window, and decides when an
 * acknowledgment is due.
 * <pre>
 *      read already | acknowledged, unread | provisional | window    | retracted
 *              position()              committed        next        edge     promised
 * </pre>
 * Acknowledged data can never be discarded, and there is no way to predict which reader will stall. While the
 * {@link BufferBudget} is under pressure, data is therefore acknowledged only as it is read, and is provisional until
 * then. A reader that keeps up gets a full window. When a reader stalls, its provisional data is {@linkplain #prune
 * pruned} and its window is closed; the peer still has that data, and retransmits it when the window reopens. Without
 * pressure, {@code committed} equals {@code next} and {@code edge} equals {@code promised}, as in any TCP.
 */
final class Receiver {
    /**
     * The delayed ACK timeout, equal to the Linux minimum. A reply usually carries the ACK earlier. RFC 9293 section
     * 3.8.6.3 allows up to 500 ms.
     */
    private static final long ACK_DELAY = TimeUnit.MILLISECONDS.toNanos(40);

    private static final long NEVER = Long.MAX_VALUE;

    /**
     * The number of unread bytes that are acknowledged even under pressure. Together with one Ethernet-sized segment
     * they fit into the smallest ring.
     */
    private static final int ALWAYS_COMMITTED = 512;

    /** The number of full windows that a reader must consume before its window doubles. */
    private static final int WINDOWS_PER_RAISE = 2;

    // Pruned data stays in the sender's kernel, so windows start smaller and grow later while many connections are
    // stalled.
    private static final int CAUTIOUS_INITIAL_WINDOW = 1 << 15;
    private static final int CAUTIOUS_WINDOWS_PER_RAISE = 32;

    private final ReceiveBuffer buffer = new ReceiveBuffer();
    private final BufferBudget budget;

    /** The size limit of the buffer, a power of two. It rises while the reader keeps up, and falls under pressure. */
    private int limit;

    /** The lower bound of {@link #limit}, which is enough for two segments. */
    private int minLimit = TcpStack.MIN_BUFFER;

    private int committed;
    private int next;

    /** The right edge of the window: data beyond it is dropped. */
    private int edge;

    /** The highest right edge that was ever advertised. */
    private int promised;

    /**
     * Whether provisional data was discarded. If so, the window stays closed and nothing more is acknowledged until the
     * reader has emptied the buffer.
     */
    private boolean isPruned;

    private boolean hasRetracted;

    /** Whether the reader has peeked at data that it may be about to skip, which prevents pruning. */
    private boolean isPeeked;

    private int shift;
    private int segment;
    private int unacknowledged;
    private boolean isImmediate;
    private long due = NEVER;
    private int readSinceRaise;

    /** The range of duplicate data to report once as a D-SACK block (RFC 2883). Equal edges mean that there is none. */
    private int duplicateLeft;

    private int duplicateRight;

    Receiver(BufferBudget budget) {
        this.budget = budget;
        int first = budget.hasManyStalled() ? CAUTIOUS_INITIAL_WINDOW : TcpStack.INITIAL_WINDOW;
        this.limit = Math.clamp(budget.share(0), minLimit, first);
    }

    /**
     * Initializes the receiver from the peer's SYN.
     *
     * @param next the next expected sequence number
     * @param shift the scale factor of advertised windows, or 0 if the peer does not support window scaling
     * @param segment the maximum segment size, in bytes
     */
    void begin(int next, int shift, int segment) {
        this.next = next;
        this.committed = next;
        this.edge = next;
        this.promised = next;
        this.shift = shift;
        this.segment = segment;
        minLimit = Math.max(minLimit, Rings.capacityFor(2 * segment));
        limit = Math.max(limit, minLimit);
    }

    /** Returns the next expected sequence number, which is the end of the in-order data. */
    int next() {
        return next;
    }

    /** Returns the acknowledgment number to send. */
    int committed() {
        return committed;
    }

    /** Returns the sequence number of the first unread byte. */
    int position() {
        return next - buffer.size();
    }

    /** Returns whether there is provisional data, which was received but must not be acknowledged yet. */
    boolean isWithholding() {
        return committed != next;
    }

    /** Returns whether the peer may have sent data that no longer fits the window. */
    boolean isRetracted() {
        return isPruned || edge != promised;
    }

    boolean isPruned() {
        return isPruned;
    }

    /** Returns the window to advertise in an initial SYN. */
    int initialWindow() {
        return Math.min(limit, 0xffff);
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

    /**
     * Returns whether an empty segment may lie before the window only because the peer numbered it by the last edge
     * that it saw. That edge can be behind the accepted data, because of the rounding of a scaled window (RFC 7323
     * section 2.4) or after a retraction. The segment's acknowledgment must still be processed, or two such endpoints
     * would reject each other's ACKs forever.
     */
    boolean isBehindStaleEdge(Segment segment) {
        int behind = committed - segment.sequence;
        return behind > 0 && behind < (hasRetracted ? TcpStack.MAX_WINDOW : 1 << shift);
    }

    @Nullable
    OutOfOrderRanges gaps() {
        return buffer.gaps();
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
            isImmediate = true;
            return;
        }
        int begin = Sequence.later(from, next);
        int end = Sequence.isAfter(to, edge) ? edge : to;
        if (end - position() > buffer.capacity()) {
            end = position() + affordable(end - position());
        }
        int bytes = end - begin;
        if (bytes <= 0) {
            isImmediate = true;
            return;
        }
        boolean hadGaps = buffer.gaps() != null;
        int before = next;
        next = buffer.put(next, begin, segment, begin - from, bytes);
        // Acknowledge immediately if data is missing or a gap was filled (RFC 5681 section 4.2).
        isImmediate |= hadGaps || next == before || end != to;
        commit(nowNanos);
    }

    /**
     * Returns how many of the needed bytes the budget allows the ring to hold. If that is fewer, the window is
     * retracted, because further data would be dropped too.
     */
    private int affordable(int needed) {
        int held = buffer.capacity();
        int desired = Rings.capacityFor(needed);
        if (desired > minLimit && budget.hasBulk(desired - held)) {
            return needed;
        }
        int granted = held >= minLimit || budget.hasBasic(minLimit - held) ? Math.max(held, minLimit) : held;
        if (granted >= needed) {
            return needed;
        }
        limit = Math.clamp(granted, minLimit, limit);
        edge = position() + granted;
        hasRetracted = true;
        return granted;
    }

    /** Advances the acknowledgment number as far as the budget allows. */
    void commit(long nowNanos) {
        if (isPruned) {
            return;
        }
        boolean withholds = buffer.size() > ALWAYS_COMMITTED && (edge != promised || budget.isUnderPressure());
        commitTo(withholds ? position() + ALWAYS_COMMITTED : next, nowNanos);
    }

    /** Commits all in-order data, so that it is acknowledged and can no longer be pruned. */
    void commitAll(long nowNanos) {
        commitTo(next, nowNanos);
    }

    private void commitTo(int sequence, long nowNanos) {
        if (Sequence.isAfter(sequence, committed)) {
            unacknowledged += sequence - committed;
            committed = sequence;
            isImmediate |= unacknowledged >= 2 * segment; // RFC 5681 section 4.2
            due = due == NEVER ? nowNanos + ACK_DELAY : due;
        }
    }

    /** Consumes the peer's FIN. It must be next in sequence, and no data may be provisional. */
    void receiveFin() {
        committed = ++next;
        edge = Sequence.later(edge, next);
        promised = Sequence.later(promised, edge);
        isImmediate = true;
    }

    /** Makes the next acknowledgment due immediately. */
    void acknowledgeImmediately() {
        isImmediate = true;
    }

    /** Delays the next acknowledgment, so that it is piggybacked on data that is about to be sent. */
    void acknowledgeWithData(long nowNanos) {
        isImmediate = false;
        due = nowNanos + ACK_DELAY;
    }

    // ------------------------------------------------------------------ memory

    ReceiveBuffer buffer() {
        return buffer;
    }

    /** Returns the largest ring size that counts as basic memory. */
    int minLimit() {
        return minLimit;
    }

    /**
     * Releases as much memory as possible, because the reader has stalled.
     *
     * <p>One provisional segment is kept. The peer has backed off its retransmission timer by the time the reader
     * continues, and a window update alone does not make Linux retransmit; an acknowledgment of new data does.
     */
    void prune(long nowNanos) {
        if (isPruned || isPeeked) {
            return;
        }
        commit(nowNanos);
        if (buffer.size() <= minLimit && edge == promised) {
            commitAll(nowNanos); // Nothing was lost and little is buffered, so the peer need not wait.
        }
        if (isWithholding()) {
            int position = position();
            int kept = committed - position + Math.min(next - committed, segment);
            buffer.truncate(kept);
            next = position + kept;
            edge = next;
            isPruned = true;
            hasRetracted = true;
            isImmediate = true;
            budget.countPruned();
        } else {
            buffer.truncate(buffer.size()); // RFC 2018 section 8 allows discarding out-of-order data
        }
        limit = Math.max(minLimit, Math.min(limit / 2, TcpStack.INITIAL_WINDOW));
    }

    /** Discards everything, because the connection is aborted. */
    void discard() {
        buffer.truncate(0);
        committed = next;
    }

    // ------------------------------------------------------------------ reading

    /** Returns the number of readable bytes that cannot be pruned. It is 0 only if nothing is readable. */
    int available() {
        return isPruned ? buffer.size() : buffer.size() - (next - committed);
    }

    int peek(byte[] into, int at, int bytes) {
        int copied = buffer.peek(into, at, bytes);
        isPeeked = copied > 0;
        return copied;
    }

    void skip(int bytes, long nowNanos) {
        isPeeked = false;
        int taken = Math.min(bytes, buffer.size());
        if (taken == 0) {
            return;
        }
        buffer.skip(taken);
        if (isPruned && buffer.size() == 0) {
            isPruned = false;
            isImmediate = true;
        }
        commit(nowNanos);
        adjustLimit(taken);
        int opened = position() + limit - edge;
        if (!isPruned && opened >= Math.min(limit / 2, 4 * segment) && edge - next < limit / 2) {
            isImmediate = true; // The peer may be waiting for a window update.
        }
    }

    /** Doubles the limit for a reader that keeps up, and keeps limit and ring within the connection's share. */
    private void adjustLimit(int taken) {
        readSinceRaise += taken;
        boolean isRaised = readSinceRaise > WINDOWS_PER_RAISE * limit
                && (readSinceRaise > CAUTIOUS_WINDOWS_PER_RAISE * limit || !budget.hasManyStalled());
        if (isRaised) {
            readSinceRaise = 0;
        }
        if (isRaised || buffer.capacity() > minLimit && budget.isUnderPressure()) {
            int desired = Math.min(isRaised ? 2 * limit : limit, TcpStack.MAX_WINDOW);
            limit = Math.clamp(budget.share(buffer.capacity()), minLimit, desired);
            if (edge - position() <= limit) {
                buffer.shrinkTo(limit);
            }
        }
    }

    // ------------------------------------------------------------------ acknowledging

    boolean isAcknowledgmentDue(long nowNanos) {
        return isImmediate || nowNanos >= due;
    }

    long due() {
        return isImmediate ? 0 : due;
    }

    /**
     * Returns the window for the next outgoing segment, which acknowledges {@link #committed}. The window is rounded
     * down, because rounding up would move the edge with every acknowledgment and let a peer fill the buffer without
     * bound (RFC 7323 section 2.4).
     *
     * @param isSyn whether the segment is a SYN, whose window is not scaled
     */
    int advertiseWindow(boolean isSyn) {
        unacknowledged = 0;
        isImmediate = false;
        due = NEVER;
        if (isPruned) {
            return 0;
        }
        int unit = isSyn ? 0 : shift;
        int desired = committed + Math.min(position() + limit - committed, 0xffff << unit);
        // Avoid the silly window syndrome (RFC 9293 section 3.8.6.2.2).
        if (desired - edge >= Math.min(limit / 2, segment)) {
            edge = desired;
            promised = Sequence.later(promised, edge);
        }
        return Math.min(0xffff, edge - committed >>> unit);
    }

    /** Clears the duplicate range after it has been reported. */
    void clearDuplicate() {
        duplicateLeft = duplicateRight;
    }
}
