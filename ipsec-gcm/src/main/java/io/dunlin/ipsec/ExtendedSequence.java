package io.dunlin.ipsec;

/** Extended sequence numbers: 64-bit numbers of which only the low 32 bits are transmitted (RFC 4303 section 2.2.1). */
final class ExtendedSequence {
    private static final long LOW = 0xffff_ffffL;

    private ExtendedSequence() {}

    /**
     * Reconstructs a 64-bit sequence number from its low 32 bits (RFC 4303 appendix A2). The result is either within
     * the replay window, or at most 2^32 − {@code size} above the window.
     *
     * @param low the received low 32 bits
     * @param highest the highest authenticated sequence number
     * @param size the size of the replay window, less than 2^32
     * @return the sequence number, or 0 (which is never valid) if the result would be negative
     */
    static long of(int low, long highest, int size) {
        long lowest = highest - size + 1; // the bottom of the window, which may be negative
        long candidate = lowest + (low - lowest & LOW);
        // A branch would deoptimize the data path when the window first leaves zero behind.
        long isBeforeFirst = (candidate & ~highest) >> Long.SIZE - 1;
        return candidate & ~isBeforeFirst;
    }
}
