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
     * Returns the maximum sequence number, after which a security association is exhausted. Extended sequence numbers
     * are limited to 2^63 − 1, which cannot be reached in practice.
     */
    static long last(boolean isExtended) {
        return isExtended ? LAST_EXTENDED : LAST;
    }

    static void checkFirst(long first, boolean isExtended) {
        if (first < 1 || first > last(isExtended)) {
            throw new IllegalArgumentException(
                    "invalid first sequence number " + first + ": expected 1 to " + last(isExtended));
        }
    }
}
