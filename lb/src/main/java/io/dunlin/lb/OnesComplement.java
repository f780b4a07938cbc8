package io.dunlin.lb;

/**
 * Computes one's complement sums of 16-bit words, as input for {@link io.dunlin.vxlan.wire.internal.InternetChecksum#update}.
 */
final class OnesComplement {
    private OnesComplement() {}

    static int add(int a, int b) {
        int sum = a + b;
        return (sum & 0xffff) + (sum >>> 16);
    }

    /** Returns the one's complement sum of the four 16-bit words of a long. */
    static int fold(long words) {
        // Adding a rotated copy leaves the sum of both halves, with its carry, in the upper half.
        int half = (int) ((words + Long.rotateLeft(words, 32)) >>> 32);
        return (half + Integer.rotateLeft(half, 16)) >>> 16;
    }
}
