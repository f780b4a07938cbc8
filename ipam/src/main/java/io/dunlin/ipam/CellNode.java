package io.dunlin.ipam;

/**
 * A node of the {@link CellTree} allocation bitmap. The node's range of numbers (cells) is divided into 64 equal
 * subranges (parts), each of which is entirely free, entirely allocated, or partially allocated (mixed). Only partially
 * allocated subranges need storage, which is kept in index order. Numbers are relative to the start of the node.
 */
abstract sealed class CellNode permits CellBranch, CellLeaf {
    static final int PARTS = 64;
    static final int PART_BITS = 6;

    /** A bit mask in which bit p is set if subrange p of this node is entirely allocated. */
    long full;
    /**
     * A bit mask in which bit p is set if subrange p of this node is partially allocated. Disjoint from {@link #full}.
     */
    long mixed;

    /**
     * Returns this radix tree node's shift. Shifting a number right by this many bits gives the index of the subrange
     * that contains the number.
     */
    abstract int shift();

    // The following methods operate on one partially allocated subrange; numbers are relative to the start of that
    // subrange.

    abstract long nextFreeIn(int part, long from);

    abstract long nextTakenIn(int part, long from);

    abstract long countIn(int part, long first, long last);

    /**
     * Creates the storage for a subrange that is about to become partially allocated. The subrange starts out entirely
     * allocated if {@code isTaken} is true, and entirely free otherwise.
     */
    abstract void insert(int part, boolean isTaken);

    /** Releases the storage of the partially allocated subranges selected by the mask {@code parts}. */
    abstract void drop(long parts);

    abstract void takeIn(int part, long first, long last);

    abstract void freeIn(int part, long first, long last);

    abstract boolean isFull(int part);

    abstract boolean isEmpty(int part);

    abstract void runsIn(int part, long first, long last, FreeRuns runs);

    /** Returns the index of a partially allocated subrange in the packed storage array. */
    final int packedIndex(int part) {
        return Long.bitCount(mixed & lower(part));
    }

    final long lastOfPart() {
        return (1L << shift()) - 1;
    }

    private int part(long cell) {
        return (int) (cell >>> shift());
    }

    private long offset(long cell) {
        return cell & lastOfPart();
    }

    private long number(int part, long offset) {
        return ((long) part << shift()) | offset;
    }

    private boolean has(long parts, int part) {
        return (parts >>> part & 1) != 0;
    }

    /** Returns a mask of all bits below bit index {@code part}. */
    static long lower(int part) {
        return (1L << part) - 1;
    }

    /** Returns a mask of all bits above bit index {@code part}. */
    private static long upper(int part) {
        return -2L << part;
    }

    /** Returns the first free number at or after {@code from}, or {@link CellTree#NONE} if there is none. */
    final long nextFree(long from) {
        int part = part(from);
        if (has(mixed, part)) {
            long found = nextFreeIn(part, offset(from));
            if (found != CellTree.NONE) {
                return number(part, found);
            }
        } else if (!has(full, part)) {
            return from;
        }
        long later = ~full & upper(part);
        if (later == 0) {
            return CellTree.NONE;
        }
        int first = Long.numberOfTrailingZeros(later);
        return number(first, has(mixed, first) ? nextFreeIn(first, 0) : 0);
    }

    /** Returns the first allocated number at or after {@code from}, or {@link CellTree#NONE} if there is none. */
    final long nextTaken(long from) {
        int part = part(from);
        if (has(mixed, part)) {
            long found = nextTakenIn(part, offset(from));
            if (found != CellTree.NONE) {
                return number(part, found);
            }
        } else if (has(full, part)) {
            return from;
        }
        long later = (full | mixed) & upper(part);
        if (later == 0) {
            return CellTree.NONE;
        }
        int first = Long.numberOfTrailingZeros(later);
        return number(first, has(mixed, first) ? nextTakenIn(first, 0) : 0);
    }

    final long count(long first, long last) {
        int from = part(first);
        int to = part(last);
        long count = 0;
        for (int part = from; part <= to; part++) {
            long begin = part == from ? offset(first) : 0;
            long end = part == to ? offset(last) : lastOfPart();
            if (has(full, part)) {
                count += end - begin + 1;
            } else if (has(mixed, part)) {
                count += countIn(part, begin, end);
            }
        }
        return count;
    }

    void take(long first, long last) {
        int from = part(first);
        int to = part(last);
        if (from == to) {
            takePart(from, offset(first), offset(last));
            return;
        }
        takePart(from, offset(first), lastOfPart());
        long between = upper(from) & lower(to);
        drop(between & mixed);
        mixed &= ~between;
        full |= between;
        takePart(to, 0, offset(last));
    }

    private void takePart(int part, long first, long last) {
        if (has(full, part)) {
            return;
        }
        long bit = 1L << part;
        boolean isWhole = first == 0 && last == lastOfPart();
        if (!isWhole) {
            if (!has(mixed, part)) {
                insert(part, false);
                mixed |= bit;
            }
            takeIn(part, first, last);
            if (!isFull(part)) {
                return;
            }
        }
        drop(bit & mixed);
        mixed &= ~bit;
        full |= bit;
    }

    void free(long first, long last) {
        int from = part(first);
        int to = part(last);
        if (from == to) {
            freePart(from, offset(first), offset(last));
            return;
        }
        freePart(from, offset(first), lastOfPart());
        long between = upper(from) & lower(to);
        drop(between & mixed);
        mixed &= ~between;
        full &= ~between;
        freePart(to, 0, offset(last));
    }

    private void freePart(int part, long first, long last) {
        long bit = 1L << part;
        boolean isWhole = first == 0 && last == lastOfPart();
        if (!isWhole) {
            if (has(full, part)) {
                insert(part, true);
                full &= ~bit;
                mixed |= bit;
            }
            if (!has(mixed, part)) {
                return;
            }
            freeIn(part, first, last);
            if (!isEmpty(part)) {
                return;
            }
        }
        drop(bit & mixed);
        mixed &= ~bit;
        full &= ~bit;
    }

    /**
     * Reports each free or allocated range between {@code first} and {@code last} to {@code runs}, in ascending order.
     * The {@code runs} accumulator uses them to find the longest free range.
     */
    void runs(long first, long last, FreeRuns runs) {
        int from = part(first);
        int to = part(last);
        for (int part = from; part <= to; part++) {
            long begin = part == from ? offset(first) : 0;
            long end = part == to ? offset(last) : lastOfPart();
            if (has(full, part)) {
                runs.taken();
            } else if (has(mixed, part)) {
                runsIn(part, begin, end, runs);
            } else {
                runs.free(end - begin + 1);
            }
        }
    }
}
