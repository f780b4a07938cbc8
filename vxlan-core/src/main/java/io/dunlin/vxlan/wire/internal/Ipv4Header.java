package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;

/**
 * IPv4 header (RFC 791 section 3.1).
 *
 * <pre>{@code
 *  0                   1                   2                   3
 *  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |Version|  IHL  |    DSCP   |ECN|          Total Length         |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |         Identification        |Flags|     Fragment Offset     |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |  Time to Live |    Protocol   |        Header Checksum        |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                         Source Address                        |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                      Destination Address                      |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                            Options …                          |
 * }</pre>
 *
 * <p>The constants that are named after fields are byte offsets from the start of the header, and {@code at} is the
 * offset of that start in the memory.
 */
public final class Ipv4Header {
    /** The offset of the byte that holds the version and the Internet Header Length (IHL). */
    public static final int VERSION_IHL = 0;

    public static final int TRAFFIC_CLASS = 1;
    public static final int TOTAL_LENGTH = 2;
    public static final int IDENTIFICATION = 4;

    /** The offset of the 16 bits that hold the flags and the fragment offset. */
    public static final int FRAGMENT = 6;

    public static final int TTL = 8;
    public static final int PROTOCOL = 9;
    public static final int CHECKSUM = 10;
    public static final int SOURCE = 12;
    public static final int DESTINATION = 16;
    /** The header length without options, in bytes. */
    public static final int LENGTH = 20;

    /** The "don't fragment" (DF) bit in {@link #fragment}. */
    public static final int DONT_FRAGMENT = 0x4000;
    /** The "more fragments" (MF) bit in {@link #fragment}. */
    public static final int MORE_FRAGMENTS = 0x2000;
    /** The mask for the offset in {@link #fragment}, in units of 8 bytes. */
    public static final int OFFSET_MASK = 0x1fff;

    private Ipv4Header() {}

    /**
     * Returns whether {@code available} bytes are enough for an IPv4 header without options. Call this first: the
     * accessors do not check the packet length.
     */
    public static boolean checkLength(int available) {
        return available >= LENGTH;
    }

    /** Returns the header length in bytes, including options. The result is 0 to 60; values below 20 are invalid. */
    public static int headerLength(Memory memory, int at) {
        return (memory.u8(at) & 15) << 2;
    }

    /** Returns the length of the packet in bytes, including the header. */
    public static int totalLength(Memory memory, int at) {
        return memory.u16(at + TOTAL_LENGTH);
    }

    public static int identification(Memory memory, int at) {
        return memory.u16(at + IDENTIFICATION);
    }

    /** Returns the 16-bit field that holds the flags and the fragment offset. */
    public static int fragment(Memory memory, int at) {
        return memory.u16(at + FRAGMENT);
    }

    /** Returns whether the packet is a fragment: the MF flag is set or the fragment offset is nonzero. */
    public static boolean isFragment(Memory memory, int at) {
        return (fragment(memory, at) & (MORE_FRAGMENTS | OFFSET_MASK)) != 0;
    }

    public static int ttl(Memory memory, int at) {
        return memory.u8(at + TTL);
    }

    /** Returns the payload's {@linkplain IpProtocol protocol number}. */
    public static int protocol(Memory memory, int at) {
        return memory.u8(at + PROTOCOL);
    }

    public static int source(Memory memory, int at) {
        return memory.i32(at + SOURCE);
    }

    public static int destination(Memory memory, int at) {
        return memory.i32(at + DESTINATION);
    }

    /**
     * Returns the option byte at {@code offset} from the start of the header. The offset must be less than
     * {@link #headerLength}.
     */
    public static int optionByte(Memory memory, int at, int offset) {
        return memory.u8(at + offset);
    }

    /** Returns whether the header checksum is valid. */
    public static boolean isChecksumRight(Memory memory, int at, int headerLength) {
        // Almost all headers have no options. Passing a constant length for that case lets the JIT remove branches,
        // which saves 2 of the 18 ns measured by IpCheckBenchmark.
        long sum = headerLength == LENGTH
                ? InternetChecksum.sum(memory, at, LENGTH)
                : InternetChecksum.sum(memory, at, headerLength);
        return InternetChecksum.isRight(sum);
    }

    /**
     * Writes a 20-byte IPv4 header with a valid checksum and the DF flag set. The identification is 0, which RFC 6864
     * permits when DF is set.
     */
    public static void write(
            Memory memory, int at, int totalLength, int ttl, int protocol, int source, int destination) {
        memory.i32(at, 0x4500_0000 | totalLength);
        memory.i32(at + IDENTIFICATION, DONT_FRAGMENT);
        memory.i32(at + TTL, ttl << 24 | protocol << 16);
        memory.i32(at + SOURCE, source);
        memory.i32(at + DESTINATION, destination);
        memory.u16(at + CHECKSUM, InternetChecksum.finish(InternetChecksum.sum(memory, at, LENGTH)));
    }

    /**
     * Returns the partial checksum of the header fields that are identical in all segments of a GSO packet. This
     * excludes the length, identification and checksum fields.
     *
     * @param headerLength the header length in bytes, including options
     */
    public static long sumOfShared(Memory memory, int at, int headerLength) {
        return InternetChecksum.sum(memory, at, headerLength)
                + InternetChecksum.without(totalLength(memory, at))
                + InternetChecksum.without(identification(memory, at))
                + InternetChecksum.without(memory.u16(at + CHECKSUM));
    }

    /**
     * Sets a segment's length, identification and checksum.
     *
     * @param sumOfShared the result of {@link #sumOfShared}
     */
    public static void setOwn(Memory memory, int at, int totalLength, int identification, long sumOfShared) {
        memory.u16(at + TOTAL_LENGTH, totalLength);
        memory.u16(at + IDENTIFICATION, identification);
        long sum = sumOfShared + InternetChecksum.word(totalLength) + InternetChecksum.word(identification);
        memory.u16(at + CHECKSUM, InternetChecksum.finish(sum));
    }

    /** Sets the total length and updates the checksum. */
    public static void setTotalLength(Memory memory, int at, int totalLength) {
        int checksum = memory.u16(at + CHECKSUM);
        memory.u16(at + CHECKSUM, InternetChecksum.update(checksum, totalLength(memory, at), totalLength));
        memory.u16(at + TOTAL_LENGTH, totalLength);
    }

    /** Returns whether two headers without options are equal except for length, identification and checksum. */
    public static boolean areAlike(Memory memory, int one, int other) {
        return memory.u16(one) == memory.u16(other)
                && memory.i32(one + FRAGMENT) == memory.i32(other + FRAGMENT)
                && memory.i64(one + SOURCE) == memory.i64(other + SOURCE);
    }

    /** Sets the source address and updates the header checksum. */
    public static void setSource(Memory memory, int at, int address) {
        setAddress(memory, at, SOURCE, address);
    }

    /** Sets the destination address and updates the header checksum. */
    public static void setDestination(Memory memory, int at, int address) {
        setAddress(memory, at, DESTINATION, address);
    }

    private static void setAddress(Memory memory, int at, int field, int address) {
        int before = memory.i32(at + field);
        memory.i32(at + field, address);
        int checksum = InternetChecksum.update(memory.u16(at + CHECKSUM), before >>> 16, address >>> 16);
        memory.u16(at + CHECKSUM, InternetChecksum.update(checksum, before & 0xffff, address & 0xffff));
    }

    /** Swaps the source and destination addresses, which does not affect the checksum. */
    public static void swapAddresses(Memory memory, int at) {
        int source = source(memory, at);
        memory.i32(at + SOURCE, destination(memory, at));
        memory.i32(at + DESTINATION, source);
    }

    /** Sets the time to live and updates the checksum. */
    public static void setTtl(Memory memory, int at, int ttl) {
        int before = memory.u16(at + TTL);
        int after = ttl << 8 | (before & 0xff);
        memory.u16(at + TTL, after);
        int checksum = memory.u16(at + CHECKSUM);
        memory.u16(at + CHECKSUM, InternetChecksum.update(checksum, before, after));
    }
}
