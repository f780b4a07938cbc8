package io.dunlin.ipam;

/**
 * A contiguous range of numbers in a {@link NumberPool}. A pool allocates from its segments in order. All numbers are
 * unsigned.
 */
final class Segment {
    private static final int[] WARNINGS = {80, 95};
    /**
     * The hysteresis for utilization warnings, in percentage points. Utilization must fall this far below a threshold
     * before the warning can be raised again.
     */
    private static final int HYSTERESIS_PERCENT = 5;

    private final long first;
    private final long last;
    /** The capacity of this range, that is, the number of values in it that are not reserved. */
    private long size;
    /** The number of allocated or quarantined values in this range. */
    private long used;
    /**
     * The search cursor for {@link Policy#NEXT_FIT}: the position where the next search starts. After the search has
     * passed this segment, the cursor stays just past the segment's end until the search wraps around.
     */
    private long cursor;
    /** The utilization threshold for which a warning was last raised, in percent. Not part of the replicated state. */
    private int warned;

    Segment(long first, long last) {
        if (Long.compareUnsigned(first, last) > 0 || Long.compareUnsigned(last, CellTree.MAX_CELL) > 0) {
            throw new IllegalArgumentException(
                    "invalid segment from " + Long.toUnsignedString(first) + " to " + Long.toUnsignedString(last));
        }
        this.first = first;
        this.last = last;
        this.size = last - first + 1;
        this.cursor = first;
    }

    long first() {
        return first;
    }

    long last() {
        return last;
    }

    long size() {
        return size;
    }

    void setReserved(long count) {
        size = last - first + 1 - count;
    }

    long used() {
        return used;
    }

    void addUsed(long count) {
        used += count;
    }

    void subtractUsed(long count) {
        used -= count;
    }

    boolean hasFree() {
        return used != size;
    }

    long cursor() {
        return cursor;
    }

    /** Moves the cursor to just after {@code number}. */
    void movePast(long number) {
        cursor = number + 1;
    }

    /** Moves the cursor to {@code number}. */
    void moveTo(long number) {
        cursor = number;
    }

    /** Returns whether the next-fit cursor has moved past the last number of this segment. */
    boolean isRoundComplete() {
        return cursor == last + 1;
    }

    void beginRound() {
        cursor = first;
    }

    /**
     * Moves the next-fit cursor past the end of this segment. Numbers that are freed later are not allocated until the
     * search wraps around.
     */
    void endRound() {
        cursor = last + 1;
    }

    /** Returns whether {@code number} is a valid cursor: within the segment, or one past its end. */
    boolean isCursor(long number) {
        return contains(number) || number == last + 1;
    }

    /**
     * Restores the used count and the next-fit cursor during deserialization, without raising a utilization warning.
     */
    void restore(long usedNumbers, long cursorAt) {
        used = usedNumbers;
        cursor = cursorAt;
        int _ = warning();
    }

    boolean contains(long number) {
        return Long.compareUnsigned(number, first) >= 0 && Long.compareUnsigned(number, last) <= 0;
    }

    /** Returns how many of the numbers from {@code from} to {@code to} are in this segment. */
    long overlap(long from, long to) {
        long begin = Long.compareUnsigned(from, first) > 0 ? from : first;
        long end = Long.compareUnsigned(to, last) < 0 ? to : last;
        return Long.compareUnsigned(begin, end) > 0 ? 0 : end - begin + 1;
    }

    /**
     * Returns the usage threshold that has just been crossed, in percent, or 0 if none. A threshold is reported only
     * once until usage falls well below it.
     */
    int warning() {
        int reached = 0;
        for (int percent : WARNINGS) {
            if (isUtilizationAtLeast(percent)) {
                reached = percent;
            }
        }
        if (reached > warned) {
            warned = reached;
            return reached;
        }
        if (warned > reached && !isUtilizationAtLeast(warned - HYSTERESIS_PERCENT)) {
            warned = reached;
        }
        return 0;
    }

    /**
     * Returns whether utilization is at least {@code percent}. For sizes of 2<sup>56</sup> or more, the low 8 bits are
     * discarded to avoid overflow.
     */
    private boolean isUtilizationAtLeast(int percent) {
        return used != 0
                && (size >>> 56 == 0 ? used * 100 >= size * percent : (used >>> 8) * 100 >= (size >>> 8) * percent);
    }
}
