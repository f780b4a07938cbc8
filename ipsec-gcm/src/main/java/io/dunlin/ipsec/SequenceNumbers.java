package io.dunlin.ipsec;

/**
 * The valid range of an association's sequence numbers (RFC 4303 sections 2.2 and 3.3.3), which start at 1 and never
 * repeat.
 */
final class SequenceNumbers {
    private static final long LAST_EXTENDED = Long.MAX_VALUE;
    private static final long LAST = 0xffff_ffffL;

    private SequenceNumbers() {}

    /**
     * Returns the last sequence number, after which an association is exhausted. Extended numbers use 63 of their 64
     * bits, which is more than can ever be sent.
     */
    static long last(boolean isExtended) {
        return isExtended ? LAST_EXTENDED : LAST;
    }

    static void checkFirst(long first, boolean isExtended) {
        if (first < 1 || first > last(isExtended)) {
            throw new IllegalArgumentException(
                    "first sequence number " + first + ": expected 1 to " + last(isExtended));
        }
    }
}
