package io.dunlin.ipsec;

import java.util.Arrays;

/**
 * The anti-replay window (RFC 4303 section 3.4.3), implemented as the circular bitmap described in RFC 6479. Advancing
 * the window clears whole words instead of shifting bits. Sequence numbers are unsigned and start at 1.
 *
 * <p>A wide window starts with a small bitmap, which doubles rather than forget a missing number. A number inside the window
 * but below the bitmap has therefore been received, and only a peer whose packets are lost or late costs more memory.
 *
 * <p>Not thread-safe.
 */
final class ReplayWindow {
    private static final int WORD = Long.SIZE;
    private static final int INITIAL_WORDS = 64;

    private final int size;
    private long[] words;
    private long highest;

    /**
     * Creates an empty window.
     *
     * @param first the first valid sequence number; lower numbers count as already received
     * @param size how far below the highest number a packet can still be accepted; must be 64 · (2^n − 1)
     */
    ReplayWindow(long first, int size) {
        int wordCount = size / WORD + 1;
        if (size <= 0 || size % WORD != 0 || Integer.bitCount(wordCount) != 1) {
            throw new IllegalArgumentException("invalid replay window size " + size
                    + ": expected a size of 64 · (2^n − 1), such as 64, 4032 or 8128");
        }
        this.size = size;
        this.words = new long[Math.min(wordCount, INITIAL_WORDS)];
        this.highest = first - 1;
        Arrays.fill(words, -1);
        // mark everything before the first sequence number as received, then clear the remaining bits of the current
        // bitmap word
        words[word(highest)] = -1L >>> (WORD - 1 - (highest & WORD - 1));
    }

    int size() {
        return size;
    }

    /**
     * Returns the highest sequence number received, or the first valid sequence number minus one if none has been
     * received.
     */
    long highest() {
        return highest;
    }

    /**
     * Returns whether a sequence number passes the replay check: it has not been received before, and is not below the
     * replay window.
     */
    boolean isNew(long sequence) {
        if (sequence == 0) {
            return false;
        }
        if (Long.compareUnsigned(sequence, highest) > 0) {
            return true;
        }
        return Long.compareUnsigned(highest - sequence, size) < 0
                && (highest >>> 6) - (sequence >>> 6) < words.length
                && (words[word(sequence)] & bit(sequence)) == 0;
    }

    /**
     * Marks the sequence number of an authenticated packet as received, advancing the window if necessary. The number
     * must have passed {@link #isNew}.
     */
    void accept(long sequence) {
        if (Long.compareUnsigned(sequence, highest) > 0) {
            long distance = (sequence >>> 6) - (highest >>> 6);
            while (words.length <= size / WORD && wouldForgetAGap(distance)) {
                grow();
            }
            long steps = Math.min(distance, words.length);
            for (long step = 1; step <= steps; step++) {
                words[word(highest + step * WORD)] = 0;
            }
            highest = sequence;
        }
        words[word(sequence)] |= bit(sequence);
    }

    /** Returns the memory that the bitmap takes now. */
    int bytes() {
        return words.length * Long.BYTES;
    }

    private boolean wouldForgetAGap(long distance) {
        boolean hasGap = distance >= words.length;
        for (long step = 1; step <= distance && !hasGap; step++) {
            hasGap = words[word(highest + step * WORD)] != -1;
        }
        return hasGap;
    }

    private void grow() {
        var wider = new long[2 * words.length];
        Arrays.fill(wider, -1);
        for (int age = 0; age < words.length; age++) {
            int index = (int) (highest >>> 6) - age;
            wider[index & wider.length - 1] = words[index & words.length - 1];
        }
        words = wider;
    }

    private int word(long sequence) {
        return (int) (sequence >>> 6) & words.length - 1;
    }

    private static long bit(long sequence) {
        return 1L << sequence; // the shift uses only the low six bits
    }
}
