package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * The Internet checksum (RFC 1071) and its incremental update (RFC 1624).
 *
 * <p>Partial sums are kept in native byte order, because the sum is independent of byte order (RFC 1071 section 2 (B));
 * only {@link #finish} swaps the result. A partial sum is a non-negative long. Partial sums can be combined with
 * {@code +} if all but the last cover an even number of bytes.
 */
public final class InternetChecksum {
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED;
    private static final boolean LITTLE_ENDIAN = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
    private static final long LOW_HALF = 0xffff_ffffL;

    /** The minimum input length, in bytes, at which the vectorized checksum loop is worth its setup cost. */
    private static final int LOOP_THRESHOLD = 128;

    private InternetChecksum() {}

    /** Returns the partial sum of {@code bytes} bytes. An odd final byte is padded with zero. */
    public static long sum(Memory memory, int from, int bytes) {
        long sum = 0;
        int at = from;
        int rest = bytes;
        if (bytes >= LOOP_THRESHOLD) {
            MemorySegment segment = memory.segment();
            sum = segment.isNative()
                    ? sumOfWords(segment, from, bytes >>> 3)
                    : sumOfHeapWords(memory, from, bytes >>> 3);
            at += bytes & ~7;
            rest = bytes & 7;
        }
        // Short inputs such as headers avoid the loop, so that they do not skew the JIT's profile of its trip count.
        if (rest >= 32) {
            if ((rest & 64) != 0) {
                sum += fourWords(memory, at) + fourWords(memory, at + 32);
                at += 64;
            }
            if ((rest & 32) != 0) {
                sum += fourWords(memory, at);
                at += 32;
            }
        }
        if ((rest & 16) != 0) {
            sum += word(memory, at) + word(memory, at + 8);
            at += 16;
        }
        if ((rest & 8) != 0) {
            sum += word(memory, at);
            at += 8;
        }
        if ((rest & 4) != 0) {
            sum += Integer.toUnsignedLong(memory.hostI32(at));
            at += 4;
        }
        if ((rest & 3) != 0) {
            if ((rest & 2) != 0) {
                sum += memory.hostU16(at);
                at += 2;
            }
            if ((rest & 1) != 0) {
                int last = memory.u8(at);
                sum += LITTLE_ENDIAN ? last : last << 8;
            }
        }
        return sum;
    }

    /**
     * Sums {@code words} 8-byte words in a loop that C2 can vectorize: an int counter with step 1, one load, one
     * accumulator and no manual unrolling. It reaches 60 GB/s at 1,400 bytes, compared with 21 GB/s for two
     * accumulators and a long byte counter (docs/adr/0011, ChecksumBenchmark).
     *
     * <p>Only native segments may reach this loop. A few heap segments are enough to pollute its type profile, and C2
     * then compiles it without vector instructions for all callers (docs/adr/0054).
     */
    private static long sumOfWords(MemorySegment memory, long from, int words) {
        long sum = 0;
        for (int i = 0; i < words; i++) {
            sum += halves(memory.get(LONG, from + 8L * i));
        }
        return sum;
    }

    /** Sums words on the heap. It avoids the segment API, so that it shares no type profile with the native loop. */
    private static long sumOfHeapWords(Memory memory, int from, int words) {
        long sum = 0;
        for (int i = 0; i < words; i++) {
            sum += word(memory, from + 8 * i);
        }
        return sum;
    }

    private static long fourWords(Memory memory, int at) {
        return word(memory, at) + word(memory, at + 8) + word(memory, at + 16) + word(memory, at + 24);
    }

    private static long word(Memory memory, int at) {
        return halves(memory.hostI64(at));
    }

    /**
     * Adds the two halves of a word. The result has at most 33 bits, so up to 2^30 results can be summed without
     * overflow.
     */
    private static long halves(long word) {
        return (word & LOW_HALF) + (word >>> 32);
    }

    /** Converts a 16-bit field value to a partial checksum, so that it can be added to other partial checksums. */
    public static long word(int value) {
        return LITTLE_ENDIAN ? Short.reverseBytes((short) value) & 0xffff : value & 0xffff;
    }

    /**
     * Returns the one's complement negation of a 16-bit field. Adding the result to a partial checksum subtracts the
     * field from it. The checksum must cover more than just this field.
     */
    public static long without(int value) {
        return word(~value);
    }

    /** Returns the value for the checksum field: the complement of the folded sum, 0 to 0xffff. */
    public static int finish(long sum) {
        int folded = ~fold(sum) & 0xffff;
        return LITTLE_ENDIAN ? Short.reverseBytes((short) folded) & 0xffff : folded;
    }

    /** Returns whether a sum over all covered data, including the checksum field, indicates a valid checksum. */
    public static boolean isRight(long sum) {
        return fold(sum) == 0xffff;
    }

    /**
     * Returns the value to store in the checksum field when the checksum is offloaded (partial). This is the folded sum
     * itself, not its complement.
     *
     * @param sum the partial sum of the pseudo-header
     */
    public static int partial(long sum) {
        return ~finish(sum) & 0xffff;
    }

    /**
     * Completes a partial (offloaded) checksum. The checksum field at offset {@code at} must hold the pseudo-header
     * sum.
     *
     * @param from the offset of the first covered byte; the covered range must include {@code at}
     * @param end the offset after the last covered byte
     */
    public static void complete(Memory memory, int from, int at, int end) {
        int checksum = finish(sum(memory, from, end - from));
        // UDP sends a computed checksum of 0 as 0xffff, because 0 means "no checksum" (RFC 768). TCP must keep 0,
        // because receivers treat 0xffff as the result of a faulty incremental update (RFC 1624). The code is
        // branch-free because a branch taken by only one packet in 65,536 would cause a JIT deoptimization.
        int isUdp = (at - from ^ UdpHeader.CHECKSUM) - 1 >> 31;
        int isZero = checksum - 1 >> 31;
        memory.u16(at, checksum | isUdp & isZero & 0xffff);
    }

    /**
     * Returns the checksum after a covered 16-bit field has changed (RFC 1624, equation 3). The result equals a full
     * recomputation unless all covered data is now zero, in which case it is incorrectly 0 instead of 0xffff. The
     * covered data must therefore include a nonzero field.
     *
     * @param checksum the old checksum
     * @param before the old value of the changed field
     * @param after the new value of the changed field
     */
    public static int update(int checksum, int before, int after) {
        int sum = (~checksum & 0xffff) + (~before & 0xffff) + (after & 0xffff);
        sum = (sum & 0xffff) + (sum >>> 16);
        sum = (sum & 0xffff) + (sum >>> 16);
        return ~sum & 0xffff;
    }

    /** Returns the partial sum of the TCP or UDP pseudo-header for the IPv4 or IPv6 header at {@code ip}. */
    public static long pseudoHeader(Memory memory, int ip, int protocol, int transportBytes) {
        return IpHeader.version(memory, ip) == 4
                ? pseudoHeaderIpv4(memory, ip, protocol, transportBytes)
                : pseudoHeaderIpv6(memory, ip, protocol, transportBytes);
    }

    /** Returns the partial sum of the IPv4 pseudo-header for TCP and UDP (RFC 9293 section 3.1). */
    public static long pseudoHeaderIpv4(Memory memory, int ip, int protocol, int transportBytes) {
        return sum(memory, ip + Ipv4Header.SOURCE, 8) + word(protocol) + word(transportBytes);
    }

    /** Returns the partial sum of the IPv6 pseudo-header for TCP, UDP and ICMPv6 (RFC 8200 section 8.1). */
    public static long pseudoHeaderIpv6(Memory memory, int ip, int protocol, int transportBytes) {
        return sum(memory, ip + Ipv6Header.SOURCE, 32)
                + word(protocol)
                + word(transportBytes >>> 16)
                + word(transportBytes & 0xffff);
    }

    private static int fold(long sum) {
        // Adding a rotated copy leaves the sum of both halves, with its carry, in the upper half.
        int half = (int) ((sum + Long.rotateLeft(sum, 32)) >>> 32);
        return (half + Integer.rotateLeft(half, 16)) >>> 16;
    }
}
