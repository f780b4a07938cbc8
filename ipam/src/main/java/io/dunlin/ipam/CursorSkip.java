package io.dunlin.ipam;

import java.util.List;

/**
 * Advances a pool's next-fit allocation cursor, skipping a given percentage of the pool's free values. The skipped
 * values stay free, but are allocated last.
 */
final class CursorSkip {
    /**
     * The upper bound applied when counting a pool's free values. It prevents signed overflow, even for an IPv6 /64.
     */
    private static final long MAX_COUNT = 1L << 32;

    private static final int PERCENT = 100;

    private CursorSkip() {}

    static void skip(NumberPool pool, int percent) {
        List<Segment> segments = pool.segments();
        long free = 0;
        for (Segment segment : segments) {
            free = Math.min(MAX_COUNT, free + free(pool, segment.first(), segment.last()));
        }
        long left = free * percent / PERCENT;
        // This loop runs at most twice: once to the end of the pool, and once more after the cursor wraps around.
        while (left > 0) {
            for (Segment segment : segments) {
                long ahead = segment.isRoundComplete() ? 0 : free(pool, segment.cursor(), segment.last());
                if (ahead > left) {
                    segment.moveTo(nthFree(pool, segment, left + 1));
                    return;
                }
                left -= ahead;
                segment.endRound();
            }
            segments.forEach(Segment::beginRound);
        }
    }

    /** Returns the n-th free number at or after the segment's cursor, counting from 1. Uses binary search. */
    private static long nthFree(NumberPool pool, Segment segment, long n) {
        long low = segment.cursor();
        long high = segment.last();
        while (low != high) {
            long middle = low + ((high - low) >>> 1);
            if (free(pool, segment.cursor(), middle) >= n) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private static long free(NumberPool pool, long first, long last) {
        long count = last - first + 1 - pool.taken().count(first, last);
        return Long.compareUnsigned(count, MAX_COUNT) > 0 ? MAX_COUNT : count;
    }
}
