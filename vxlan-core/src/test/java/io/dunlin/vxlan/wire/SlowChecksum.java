package io.dunlin.vxlan.wire;

/**
 * A slow reference implementation of the Internet checksum that follows RFC 1071 section 1 literally. It pairs octets
 * into big-endian 16-bit integers, pads an odd final octet with zero, and complements their one's complement sum.
 */
public final class SlowChecksum {
    private SlowChecksum() {}

    public static int of(Memory memory) {
        return ~sum(memory.toArray()) & 0xffff;
    }

    public static int of(byte[] bytes) {
        return ~sum(bytes) & 0xffff;
    }

    public static int sum(byte[] bytes) {
        int sum = 0;
        for (int i = 0; i < bytes.length; i += 2) {
            int high = bytes[i] & 0xff;
            int low = i + 1 < bytes.length ? bytes[i + 1] & 0xff : 0;
            sum = add(sum, high * 256 + low);
        }
        return sum;
    }

    /** Adds two 16-bit numbers in one's complement, with end-around carry. */
    public static int add(int a, int b) {
        int sum = a + b;
        return sum > 0xffff ? sum - 0xffff : sum;
    }
}
