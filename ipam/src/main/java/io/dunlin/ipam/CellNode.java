package io.dunlin.ipam;

/**
 * A node of a {@link CellTree} with 64 parts, each of which is entirely free, entirely taken, or mixed. Only mixed
 * parts are stored, in index order. Cell numbers are relative to the node and start at 0.
 */
abstract sealed class CellNode permits CellBranch, CellLeaf {
    static final int PARTS = 64;
    static final int PART_BITS = 6;

    /** A mask in which bit p is set if every cell of part p is taken. */
    long full;
    /** A mask in which bit p is set if part p has both taken and free cells. Disjoint from {@link #full}. */
    long mixed;

    /** Returns the right shift that converts a cell number to the index of its part. */
    abstract int shift();

    // Operations within one mixed part; cell numbers are relative to that part.

    abstract long nextFreeIn(int part, long from);

    abstract long nextTakenIn(int part, long from);

    abstract long countIn(int part, long first, long last);

    /** Allocates storage for a part that is about to become mixed, with all its cells taken or all free. */
    abstract void insert(int part, boolean isTaken);

    /** Releases the storage of the given mixed parts. */
    abstract void drop(long parts);

    abstract void takeIn(int part, long first, long last);

    abstract void freeIn(int part, long first, long last);

    abstract boolean isFull(int part);

    abstract boolean isEmpty(int part);

    abstract void runsIn(int part, long first, long last, FreeRuns runs);

    /** Returns the position of a mixed part among the stored parts. */
    final int place(int part) {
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

    /** Returns a mask of the bits below {@code part}. */
    static long lower(int part) {
        return (1L << part) - 1;
    }

    /** Returns a mask of the bits above {@code part}. */
    private static long upper(int part) {
        return -2L << part;
    }

    /** Returns the first free cell at or after {@code from}, or {@link CellTree#NONE}. */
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

    /** Returns the first taken cell at or after {@code from}, or {@link CellTree#NONE}. */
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

    /** Reports the cells from {@code first} to {@code last} to {@code runs}, in order. */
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
