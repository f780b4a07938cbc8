package io.dunlin.tcp;

/**
 * The sender's scoreboard, which tracks the state and last send time of each unacknowledged segment, in sequence order.
 * Loss detection is time-based (RACK, RFC 8985). Unlike duplicate ACK counting, time-based detection tolerates
 * reordering.
 */
final class Scoreboard {
    static final int SYN = 1;
    static final int FIN = 2;

    /** Marks a segment that was selectively acknowledged. */
    private static final int SACKED = 4;

    private static final int LOST = 8;

    /** Marks a segment that was retransmitted. */
    private static final int RETRANSMITTED = 16;

    private static final int INITIAL_CAPACITY = 8;

    private static final int[] NO_NUMBERS = {};
    private static final long[] NO_TIMES = {};
    private static final byte[] NO_MARKS = {};

    private int[] start = NO_NUMBERS; // Parallel ring buffers whose length is a power of two, or 0.
    private int[] end = NO_NUMBERS;
    private long[] sent = NO_TIMES;
    private byte[] segmentFlags = NO_MARKS;
    private int first;
    private int count;
    private int inFlight;
    private int lost;
    private int sacked;

    boolean isEmpty() {
        return count == 0;
    }

    /** Returns the estimated number of bytes in flight, counting SYN and FIN as one byte each. */
    int inFlight() {
        return inFlight;
    }

    boolean hasLost() {
        return lost > 0;
    }

    /** Returns the number of selectively acknowledged segments. */
    int sackedCount() {
        return sacked;
    }

    private int at(int index) {
        return first + index & start.length - 1;
    }

    void add(int from, int to, int kind, long nowNanos) {
        reserve(1);
        int at = at(count++);
        start[at] = from;
        end[at] = to;
        sent[at] = nowNanos;
        segmentFlags[at] = (byte) kind;
        inFlight += to - from;
    }

    /** Ensures that more segments can be added without allocating. */
    void reserve(int segments) {
        while (count + segments > start.length) {
            grow();
        }
    }

    /** Doubles the capacity. If the heap is full, nothing changes. */
    private void grow() {
        int capacity = Math.max(INITIAL_CAPACITY, 2 * start.length);
        var starts = new int[capacity];
        var ends = new int[capacity];
        var times = new long[capacity];
        var flags = new byte[capacity];
        for (int i = 0; i < count; i++) {
            int at = at(i);
            starts[i] = start[at];
            ends[i] = end[at];
            times[i] = sent[at];
            flags[i] = segmentFlags[at];
        }
        start = starts;
        end = ends;
        sent = times;
        segmentFlags = flags;
        first = 0;
    }

    /** Returns the number of tracked segments. */
    int count() {
        return count;
    }

    /** Returns the heap memory used by the scoreboard's arrays, in bytes. */
    int memory() {
        return start.length * (2 * Integer.BYTES + Long.BYTES + 1);
    }

    /** Returns whether the scoreboard is empty but its arrays are still allocated, so that they can be released. */
    boolean isReleasable() {
        return count == 0 && start.length > 0;
    }

    void release() {
        start = NO_NUMBERS;
        end = NO_NUMBERS;
        sent = NO_TIMES;
        segmentFlags = NO_MARKS;
        first = 0;
    }

    /** Returns the index of the first segment that is marked lost and awaits retransmission, or -1 if there is none. */
    int firstLost() {
        for (int i = 0; lost > 0 && i < count; i++) {
            if ((segmentFlags[at(i)] & LOST) != 0) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the index of the last segment that was not selectively acknowledged, or -1 if there is none. */
    int last() {
        for (int i = count - 1; i >= 0; i--) {
            if ((segmentFlags[at(i)] & SACKED) == 0) {
                return i;
            }
        }
        return -1;
    }

    int start(int index) {
        return start[at(index)];
    }

    int end(int index) {
        return end[at(index)];
    }

    /** Returns the kind of a segment: {@link #SYN}, {@link #FIN}, or 0 for data. */
    int kind(int index) {
        return segmentFlags[at(index)] & (SYN | FIN);
    }

    void markRetransmitted(int index, long nowNanos) {
        int at = at(index);
        if ((segmentFlags[at] & LOST) != 0) {
            unmarkLost(at);
        }
        segmentFlags[at] |= RETRANSMITTED;
        sent[at] = nowNanos;
    }

    /**
     * Processes a cumulative acknowledgment of everything before {@code next}.
     *
     * @param minAge the least time since a retransmission for which this ACK can be its answer
     */
    void acknowledge(int next, long nowNanos, long minAge, Delivery delivery) {
        boolean isAmbiguous = false;
        while (count > 0 && !Sequence.isAfter(end[first], next)) {
            if ((segmentFlags[first] & SACKED) != 0) {
                sacked--;
            } else {
                isAmbiguous |= (segmentFlags[first] & RETRANSMITTED) != 0;
                deliver(first, nowNanos, minAge, delivery);
            }
            first = first + 1 & start.length - 1;
            count--;
        }
        if (isAmbiguous) {
            delivery.rttSample = 0; // The later segments may have waited at the receiver for the retransmission.
        }
        if (count > 0 && Sequence.isAfter(next, start[first])) {
            int part = next - start[first];
            start[first] = next;
            if ((segmentFlags[first] & (SACKED | LOST)) == 0) {
                inFlight -= part;
            }
            delivery.bytes += part;
        }
    }

    /**
     * Processes the SACK blocks of a segment (RFC 2018).
     *
     * @param next the next sequence number to send
     */
    void acknowledge(
            SegmentOptions options, int unacknowledged, int next, long nowNanos, long minAge, Delivery delivery) {
        for (int i = 0; i < options.blocks; i++) {
            int left = options.left[i];
            int right = options.right[i];
            if (!Sequence.isBefore(left, unacknowledged)
                    && Sequence.isBefore(left, right)
                    && !Sequence.isAfter(right, next)) {
                acknowledge(left, right, nowNanos, minAge, delivery);
            }
        }
    }

    /** Marks the segments that lie entirely within a SACK block as delivered. */
    private void acknowledge(int left, int right, long nowNanos, long minAge, Delivery delivery) {
        for (int i = 0; i < count; i++) {
            int at = at(i);
            if (!Sequence.isBefore(start[at], right)) {
                return;
            }
            if ((segmentFlags[at] & SACKED) == 0
                    && !Sequence.isBefore(start[at], left)
                    && !Sequence.isAfter(end[at], right)) {
                deliver(at, nowNanos, minAge, delivery);
                segmentFlags[at] |= SACKED;
                sacked++;
            }
        }
    }

    private void deliver(int at, long nowNanos, long minAge, Delivery delivery) {
        int bytes = end[at] - start[at];
        delivery.bytes += bytes;
        if ((segmentFlags[at] & LOST) != 0) {
            segmentFlags[at] &= ~LOST;
            lost--;
        } else {
            inFlight -= bytes;
        }
        long time = nowNanos - sent[at];
        boolean isOriginal = (segmentFlags[at] & RETRANSMITTED) == 0;
        if (!isOriginal && time < minAge) {
            // The ACK must be for an earlier transmission (RFC 8985 section 6.2).
            return;
        }
        if (isOriginal) {
            delivery.rttSample = Math.max(1, time);
            delivery.isReordered |= Sequence.isBefore(end[at], delivery.highest);
        }
        delivery.highest = Sequence.later(end[at], delivery.highest);
        if (isNewer(sent[at], end[at], delivery)) {
            delivery.newestSent = sent[at];
            delivery.newestEnd = end[at];
        }
    }

    private static boolean isNewer(long sent, int end, Delivery delivery) {
        return sent > delivery.newestSent || sent == delivery.newestSent && Sequence.isAfter(end, delivery.newestEnd);
    }

    /**
     * Runs RACK loss detection. A segment is marked as lost if its ACK is overdue and a segment that was sent later has
     * been delivered.
     *
     * @param lossDelay how long after transmission a segment's ACK is overdue, in nanoseconds
     * @return the delay until the next check, or 0 if no segment is pending
     */
    long findLost(Delivery newest, long lossDelay, long nowNanos) {
        long wait = 0;
        for (int i = 0; i < count; i++) {
            int at = at(i);
            if ((segmentFlags[at] & (SACKED | LOST)) != 0) {
                continue;
            }
            if (isNewer(sent[at], end[at], newest)) {
                if ((segmentFlags[at] & RETRANSMITTED) == 0) {
                    // Stop scanning: subsequent segments were sent even later, or will be checked once the preceding
                    // segments are acknowledged.
                    return wait;
                }
                continue;
            }
            long left = sent[at] + lossDelay - nowNanos;
            if (left <= 0) {
                markLost(at);
            } else {
                wait = Math.max(wait, left);
            }
        }
        return wait;
    }

    private void markLost(int at) {
        segmentFlags[at] |= LOST;
        lost++;
        inFlight -= end[at] - start[at];
    }

    private void unmarkLost(int at) {
        segmentFlags[at] &= ~LOST;
        lost--;
        inFlight += end[at] - start[at];
    }

    void markFirstLost() {
        if (count > 0 && (segmentFlags[first] & (SACKED | LOST)) == 0) {
            markLost(first);
        }
    }

    /** Counts the segments that await retransmission as in flight again. */
    void clearLost() {
        for (int i = 0; lost > 0; i++) {
            if ((segmentFlags[at(i)] & LOST) != 0) {
                unmarkLost(at(i));
            }
        }
    }

    /** Marks every segment that was not selectively acknowledged as lost. */
    void markAllLost() {
        for (int i = 0; i < count; i++) {
            int at = at(i);
            if ((segmentFlags[at] & (SACKED | LOST)) == 0) {
                markLost(at);
            }
        }
    }

    /**
     * Returns whether the receiver has reneged: the first segment was selectively acknowledged, but the cumulative ACK
     * does not cover it.
     */
    boolean hasReneged() {
        return count > 0 && (segmentFlags[first] & SACKED) != 0;
    }

    /** Splits the outstanding data into smaller segments, and marks them all for retransmission. */
    void resegment(int next, int segment, long nowNanos) {
        if (count == 0) {
            return;
        }
        int from = start[first];
        boolean hasFin = kind(count - 1) == FIN;
        int dataEnd = hasFin ? next - 1 : next;
        reserve(Math.ceilDiv(dataEnd - from, segment) + 1 - count);
        clear();
        while (Sequence.isBefore(from, dataEnd)) {
            int to = from + Math.min(segment, dataEnd - from);
            add(from, to, RETRANSMITTED, nowNanos);
            from = to;
        }
        if (hasFin) {
            add(dataEnd, next, FIN | RETRANSMITTED, nowNanos);
        }
        markAllLost();
    }

    void clear() {
        count = 0;
        inFlight = 0;
        lost = 0;
        sacked = 0;
    }

    /** Clears all SACK marks, because a receiver may discard selectively acknowledged data (RFC 2018 section 8). */
    void clearSacked() {
        for (int i = 0; i < count; i++) {
            int at = at(i);
            if ((segmentFlags[at] & SACKED) != 0) {
                segmentFlags[at] &= ~SACKED;
                inFlight += end[at] - start[at];
            }
        }
        sacked = 0;
    }
}
