package io.dunlin.ipam;

/**
 * Computes the longest contiguous free range in an allocation bitmap. The caller reports the bitmap's free and
 * allocated ranges in ascending order. Lengths are unsigned.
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
     * Adds a partially allocated block of the bitmap. The arguments are the lengths of three free ranges: the one at
     * the start of the block, the longest one, and the one at the end.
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
