package io.dunlin.lb;

/**
 * Computes one's complement sums of 16-bit words, as input for {@link io.dunlin.vxlan.wire.InternetChecksum#update}.
 */
final class OnesComplement {
    private OnesComplement() {}

    static int add(int a, int b) {
        int sum = a + b;
        return (sum & 0xffff) + (sum >>> 16);
    }

    /** Returns the one's complement sum of the four 16-bit words of a long. */
    static int fold(long words) {
        long sum = (words & 0xffff) + (words >>> 16 & 0xffff) + (words >>> 32 & 0xffff) + (words >>> 48);
        sum = (sum & 0xffff) + (sum >>> 16);
        return (int) ((sum & 0xffff) + (sum >>> 16));
    }
}
