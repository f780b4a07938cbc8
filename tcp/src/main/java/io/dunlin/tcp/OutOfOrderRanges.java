package io.dunlin.tcp;

/**
 * A sorted, bounded list of the sequence number ranges that were received out of order. When the list is full, data
 * that would need a new range is dropped, and the peer retransmits it.
 */
final class OutOfOrderRanges {
    private static final int MAX_RANGES = 64;

    /** The heap used by an instance, in bytes. */
    static final int MEMORY = 2 * MAX_RANGES * Integer.BYTES + 64;

    private final int[] left = new int[MAX_RANGES];
    private final int[] right = new int[MAX_RANGES];
    private int count;

    /** The index of the most recently updated range, which is reported in the first SACK block (RFC 2018 section 4). */
    private int latest;

    boolean isEmpty() {
        return count == 0;
    }

    int count() {
        return count;
    }

    /**
     * Adds a range and merges it with overlapping or adjacent ranges. Returns false if the maximum number of ranges
     * would be exceeded.
     */
    boolean add(int from, int to) {
        int at = 0;
        while (at < count && Sequence.isBefore(right[at], from)) {
            at++;
        }
        int end = at;
        int newLeft = from;
        int newRight = to;
        while (end < count && !Sequence.isAfter(left[end], to)) {
            newLeft = Sequence.isBefore(left[end], newLeft) ? left[end] : newLeft;
            newRight = Sequence.later(right[end], newRight);
            end++;
        }
        if (end == at && count == MAX_RANGES) {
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
