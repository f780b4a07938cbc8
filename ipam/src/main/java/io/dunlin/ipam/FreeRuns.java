package io.dunlin.ipam;

/**
 * An accumulator that computes the longest contiguous free range of a bitmap, whose free and allocated ranges are fed
 * to it in ascending order. Lengths are unsigned.
 */
final class FreeRuns {
    private static final long UNKNOWN = -1;

    /**
     * The length of the free range at the start of the input, or {@link #UNKNOWN} until the first allocated number has
     * been seen.
     */
    private long head = UNKNOWN;

    private long longest;
    /** The length of the free range at the end of the input seen so far. */
    private long tail;

    void free(long count) {
        tail += count;
    }

    void taken() {
        endRun();
        tail = 0;
    }

    /**
     * Appends a partially allocated block, described by the lengths of its leading, longest and trailing free ranges.
     */
    void mixed(long first, long longestRun, long last) {
        tail += first;
        endRun();
        longest = max(longest, longestRun);
        tail = last;
    }

    private void endRun() {
        head = head == UNKNOWN ? tail : head;
        longest = max(longest, tail);
    }

    private static long max(long a, long b) {
        return Long.compareUnsigned(a, b) > 0 ? a : b;
    }

    long head() {
        return head == UNKNOWN ? tail : head;
    }

    long longest() {
        return max(longest, tail);
    }

    long tail() {
        return tail;
    }
}
