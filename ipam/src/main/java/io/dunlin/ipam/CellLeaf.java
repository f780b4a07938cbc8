package io.dunlin.ipam;

/**
 * A leaf of the {@link CellTree} allocation bitmap. It covers 64 subranges of 64 numbers each, and stores a 64-bit
 * bitmap word for each subrange that is partially allocated.
 *
 * <p>Up to {@value #MAX_PACKED} words are stored in a packed array, without gaps. With more words, the leaf switches to
 * an array that is indexed directly by subrange. This avoids moving words within the packed array, which took a third
 * of the run time in a nearly full pool (IpamBenchmark).
 */
final class CellLeaf extends CellNode {
    private static final int MAX_PACKED = 16;
    /**
     * The threshold for converting the directly indexed array back to a packed array, in bitmap words. It is lower than
     * {@link #MAX_PACKED} to provide hysteresis. Otherwise, repeatedly allocating and releasing the same number could
     * trigger a conversion each time.
     */
    private static final int MIN_EXPANDED = 8;

    private static final long[] NO_WORDS = {};

    private long[] words = NO_WORDS;

    private boolean isExpanded() {
        return words.length == PARTS;
    }

    private int wordIndex(int part) {
        return isExpanded() ? part : packedIndex(part);
    }

    @Override
    int shift() {
        return PART_BITS;
    }

    @Override
    long nextFreeIn(int part, long from) {
        return next(~words[wordIndex(part)], from);
    }

    @Override
    long nextTakenIn(int part, long from) {
        return next(words[wordIndex(part)], from);
    }

    private static long next(long word, long from) {
        long rest = word & -1L << from;
        return rest == 0 ? CellTree.NONE : Long.numberOfTrailingZeros(rest);
    }

    @Override
    long countIn(int part, long first, long last) {
        return Long.bitCount(words[wordIndex(part)] & mask(first, last));
    }

    private static long mask(long first, long last) {
        return -1L << first & -1L >>> (PARTS - 1 - last);
    }

    @Override
    void insert(int part, boolean isTaken) {
        if (words.length == MAX_PACKED) {
            words = expand(words, mixed);
        }
        long word = isTaken ? -1L : 0;
        if (isExpanded()) {
            words[part] = word;
            return;
        }
        int place = packedIndex(part);
        var longer = new long[words.length + 1];
        System.arraycopy(words, 0, longer, 0, place);
        System.arraycopy(words, place, longer, place + 1, words.length - place);
        longer[place] = word;
        words = longer;
    }

    @Override
    void drop(long parts) {
        long left = mixed & ~parts;
        if (parts != 0 && (!isExpanded() || Long.bitCount(left) < MIN_EXPANDED)) {
            words = packed(left);
        }
    }

    /** Returns the bitmap words of the subranges selected by the mask {@code parts}, as a packed array. */
    private long[] packed(long parts) {
        var side = new long[Long.bitCount(parts)];
        int count = 0;
        for (long rest = parts; rest != 0; rest &= rest - 1) {
            side[count++] = words[wordIndex(Long.numberOfTrailingZeros(rest))];
        }
        return side;
    }

    /** Expands a packed array of bitmap words into an array that is indexed directly by subrange. */
    private static long[] expand(long[] packed, long parts) {
        var places = new long[PARTS];
        int count = 0;
        for (long rest = parts; rest != 0; rest &= rest - 1) {
            places[Long.numberOfTrailingZeros(rest)] = packed[count++];
        }
        return places;
    }

    @Override
    void takeIn(int part, long first, long last) {
        words[wordIndex(part)] |= mask(first, last);
    }

    @Override
    void freeIn(int part, long first, long last) {
        words[wordIndex(part)] &= ~mask(first, last);
    }

    @Override
    boolean isFull(int part) {
        return words[wordIndex(part)] == -1L;
    }

    @Override
    boolean isEmpty(int part) {
        return words[wordIndex(part)] == 0;
    }

    @Override
    void runsIn(int part, long first, long last, FreeRuns runs) {
        long word = words[wordIndex(part)] | ~mask(first, last);
        long cell = first;
        while (cell <= last) {
            long free = next(~word, cell);
            if (free == CellTree.NONE) {
                runs.taken();
                return;
            }
            if (free > cell) {
                runs.taken();
            }
            long taken = next(word, free);
            long end = taken == CellTree.NONE ? PARTS : taken;
            runs.free(end - free);
            cell = end;
        }
    }

    /** Returns the bitmap words of all partially allocated subranges, as a packed array. */
    long[] words() {
        return packed(mixed);
    }

    /** Sets the node's contents during deserialization. */
    void restore(long fullParts, long mixedParts, long[] mixedWords) {
        full = fullParts;
        mixed = mixedParts;
        words = mixedWords.length > MAX_PACKED ? expand(mixedWords, mixedParts) : mixedWords;
    }
}
