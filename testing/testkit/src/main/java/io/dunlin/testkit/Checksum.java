package io.dunlin.testkit;

/**
 * A straightforward implementation of the Internet checksum (RFC 1071 section 4.1), used as the reference for the
 * optimized production code.
 */
public final class Checksum {
    private Checksum() {}

    /** Returns the checksum of the concatenated parts. Every part but the last must have an even length. */
    public static int of(byte[]... parts) {
        long sum = 0;
        for (byte[] part : parts) {
            for (int i = 0; i < part.length; i += 2) {
                int high = part[i] & 0xff;
                int low = i + 1 < part.length ? part[i + 1] & 0xff : 0;
                sum += high << 8 | low;
            }
        }
        while (sum >>> 16 != 0) {
            sum = (sum & 0xffff) + (sum >>> 16);
        }
        return (int) ~sum & 0xffff;
    }

    /**
     * Returns whether the concatenated byte arrays have a valid Internet checksum. The arrays must include the checksum
     * field.
     */
    public static boolean isRight(byte[]... parts) {
        return of(parts) == 0;
    }
}
