package io.dunlin.ipam;

import org.jspecify.annotations.Nullable;

/**
 * A sparse bitmap that records which of up to 2<sup>64</sup> numbers (cells) are allocated. It is a radix tree with a
 * fan-out of 64. A subrange that is entirely free or entirely allocated takes only two bits. A full pool therefore
 * needs no more memory than an empty one, and a pool of 2<sup>56</sup> numbers needs memory only for the allocated
 * ones.
 *
 * <p>Finding the next free or allocated number takes a few word operations per tree level, and so does allocating or
 * freeing a range of any length. A tree for 2<sup>24</sup> numbers has 4 levels.
 *
 * <p>docs/adr/0019 describes the rejected alternatives: a flat bitmap with summaries (too large for IPv6), sorted
 * ranges in a balanced tree (40 bytes and a traversal per isolated address), and a hash map (50 bytes per address).
 */
final class CellTree {
    /** The sentinel that a search returns when no matching number exists. */
    static final long NONE = -1;
    /**
     * The largest number that the bitmap can hold, as an unsigned value. The next higher value is reserved for
     * {@link #NONE}.
     */
    static final long MAX_CELL = -2;

    private static final int MAX_BITS = 64;

    private final int rootShift;
    /** The root node, created lazily because the bitmaps of most small pools stay empty. */
    private @Nullable CellBranch root;

    /**
     * Creates a bitmap in which all numbers are free.
     *
     * @param bits the width of the numbers in bits, 1 to 64
     */
    CellTree(int bits) {
        this.rootShift = rootShift(bits);
    }

    private CellTree(CellBranch root) {
        this.rootShift = root.shift();
        this.root = root;
    }

    /** Returns the highest number that this radix tree can hold, given its height. */
    private long limit() {
        int bits = rootShift + CellNode.PART_BITS;
        return bits < MAX_BITS ? (1L << bits) - 1 : MAX_CELL;
    }

    /**
     * Returns the shift for the radix tree's root node. A node with shift s has 64 subranges of 2<sup>s</sup> numbers
     * each. The result is the smallest valid shift that lets the root cover every number of the given bit width.
     */
    static int rootShift(int bits) {
        if (bits < 1 || bits > MAX_BITS) {
            throw new IllegalArgumentException("invalid width of " + bits + " bits: expected 1 to " + MAX_BITS);
        }
        int shift = 2 * CellNode.PART_BITS;
        while (shift + CellNode.PART_BITS < bits) {
            shift += CellNode.PART_BITS;
        }
        return shift;
    }

    static CellTree of(CellBranch root) {
        return new CellTree(root);
    }

    CellBranch root() {
        if (root == null) {
            root = new CellBranch(rootShift);
        }
        return root;
    }

    boolean isTaken(long cell) {
        return nextTaken(cell) == cell;
    }

    /**
     * Returns the first free number between {@code first} and {@code last}, inclusive, or {@link #NONE} if there is
     * none. Numbers beyond the bitmap's capacity are never returned.
     */
    long nextFree(long first, long last) {
        if (!isWithin(first)) {
            return NONE;
        }
        long free = root == null ? first : root.nextFree(first);
        return Long.compareUnsigned(free, last) <= 0 ? free : NONE;
    }

    /** Returns the first allocated number at or after {@code first}, or {@link #NONE} if there is none. */
    long nextTaken(long first) {
        return root != null && isWithin(first) ? root.nextTaken(first) : NONE;
    }

    void take(long first, long last) {
        root().take(first, last);
    }

    void take(long cell) {
        root().take(cell, cell);
    }

    void free(long first, long last) {
        if (root != null) {
            root.free(first, last);
        }
    }

    void free(long cell) {
        free(cell, cell);
    }

    /** A callback that receives contiguous ranges of allocated numbers. */
    interface RangeConsumer {
        void run(long first, long last);
    }

    /** Passes each contiguous range of allocated numbers to the callback, in ascending order. */
    void forEachAllocatedRange(RangeConsumer runs) {
        long first = nextTaken(0);
        while (first != NONE) {
            long free = nextFree(first, MAX_CELL);
            runs.run(first, free == NONE ? limit() : free - 1);
            first = free == NONE ? NONE : nextTaken(free);
        }
    }

    private boolean isWithin(long cell) {
        return Long.compareUnsigned(cell, limit()) <= 0;
    }

    private static long min(long a, long b) {
        return Long.compareUnsigned(a, b) < 0 ? a : b;
    }

    /** Returns how many of the numbers from {@code first} to {@code last} are allocated, as an unsigned value. */
    long count(long first, long last) {
        return root != null && isWithin(first) ? root.count(first, min(last, limit())) : 0;
    }

    /**
     * Returns the length of the longest contiguous free range between {@code first} and {@code last}, as an unsigned
     * value. Only subtrees that changed since the previous call are rescanned.
     */
    long longestFreeRun(long first, long last) {
        if (root == null) {
            return last - first + 1;
        }
        var runs = new FreeRuns();
        root.runs(first, last, runs);
        return runs.longest();
    }
}
