package io.dunlin.tcp;

import java.util.Arrays;

/**
 * A sorted, bounded list of the sequence number ranges that were received out of order. When the list is full, data
 * that would need a new range is dropped, and the peer retransmits it.
 */
final class OutOfOrderRanges {
    /** Enough for the largest window if every third segment is lost, as at the end of a slow start. */
    private static final int MAX_RANGES = 1024;

    private static final int INITIAL_CAPACITY = 16;

    /** The list grows only while it has fewer ranges than one for this many bytes of the window that it spans. */
    private static final int BYTES_PER_RANGE = 256;

    private static final int OBJECT_OVERHEAD = 64;

    private int[] left = new int[INITIAL_CAPACITY];
    private int[] right = new int[INITIAL_CAPACITY];
    private int count;

    /** The index of the most recently updated range, which is reported in the first SACK block (RFC 2018 section 4). */
    private int latest;

    boolean isEmpty() {
        return count == 0;
    }

    int count() {
        return count;
    }

    /** Returns the heap used by this object, in bytes. */
    int memory() {
        return 2 * left.length * Integer.BYTES + OBJECT_OVERHEAD;
    }

    boolean contains(int from, int to) {
        int at = firstEndingAtOrAfter(to);
        return at < count && !Sequence.isAfter(left[at], from);
    }

    /** Searches from the end, where most data arrives. */
    private int firstEndingAtOrAfter(int sequence) {
        int at = count;
        while (at > 0 && !Sequence.isBefore(right[at - 1], sequence)) {
            at--;
        }
        return at;
    }

    private boolean tryGrow() {
        if (count == MAX_RANGES || right[count - 1] - left[0] < count * BYTES_PER_RANGE) {
            return false;
        }
        int[] largerRight = Arrays.copyOf(right, 2 * count);
        left = Arrays.copyOf(left, 2 * count);
        right = largerRight;
        return true;
    }

    /**
     * Adds a range and merges it with overlapping or adjacent ranges. Returns false if the maximum number of ranges
     * would be exceeded.
     */
    boolean add(int from, int to) {
        int at = firstEndingAtOrAfter(from);
        int end = at;
        int newLeft = from;
        int newRight = to;
        while (end < count && !Sequence.isAfter(left[end], to)) {
            newLeft = Sequence.isBefore(left[end], newLeft) ? left[end] : newLeft;
            newRight = Sequence.later(right[end], newRight);
            end++;
        }
        if (end == at && count == left.length && !tryGrow()) {
            return false;
        }
        int moved = count - end;
        System.arraycopy(left, end, left, at + 1, moved);
        System.arraycopy(right, end, right, at + 1, moved);
        left[at] = newLeft;
        right[at] = newRight;
        count = at + 1 + moved;
        latest = at;
        return true;
    }

    /**
     * Merges the first out-of-order range into the in-order data, if no gap remains before it. If that range starts at
     * or before {@code next}, removes it and returns the new end of the in-order data. Otherwise returns {@code next}
     * unchanged.
     */
    int takeFrom(int next) {
        if (count == 0 || Sequence.isAfter(left[0], next)) {
            return next;
        }
        int end = Sequence.later(right[0], next);
        count--;
        System.arraycopy(left, 1, left, 0, count);
        System.arraycopy(right, 1, right, 0, count);
        latest = Math.max(0, latest - 1);
        return end;
    }

    /**
     * Returns the array index of the range to report in SACK block {@code index}. The most recently updated range is
     * reported first.
     */
    int sackOrder(int index) {
        return index == 0 ? latest : index <= latest ? index - 1 : index;
    }

    int left(int at) {
        return left[at];
    }

    int right(int at) {
        return right[at];
    }
}
