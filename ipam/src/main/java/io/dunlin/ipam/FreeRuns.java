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
    private long leading = UNKNOWN;

    private long longest;
    /** The length of the free range at the end of the input seen so far. */
    private long trailing;

    void free(long count) {
        trailing += count;
    }

    void taken() {
        endRun();
        trailing = 0;
    }

    /**
     * Appends a partially allocated block, described by the lengths of its leading, longest and trailing free ranges.
     */
    void mixed(long first, long longestRun, long last) {
        trailing += first;
        endRun();
        longest = max(longest, longestRun);
        trailing = last;
    }

    private void endRun() {
        leading = leading == UNKNOWN ? trailing : leading;
        longest = max(longest, trailing);
    }

    private static long max(long a, long b) {
        return Long.compareUnsigned(a, b) > 0 ? a : b;
    }

    long leading() {
        return leading == UNKNOWN ? trailing : leading;
    }

    long longest() {
        return max(longest, trailing);
    }

    long trailing() {
        return trailing;
    }
}
