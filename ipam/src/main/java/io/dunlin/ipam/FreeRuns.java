package io.dunlin.ipam;

/** Computes the longest run of free cells in a sequence of cells that is reported in order. Lengths are unsigned. */
final class FreeRuns {
    private static final long UNKNOWN = -1;

    /** The length of the leading free run, or {@link #UNKNOWN} until a taken cell is reported. */
    private long head = UNKNOWN;

    private long longest;
    /** The length of the trailing free run so far. */
    private long tail;

    void free(long count) {
        tail += count;
    }

    void taken() {
        endRun();
        tail = 0;
    }

    /**
     * Appends a block with at least one taken cell, given the lengths of its leading, longest and trailing free runs.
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
