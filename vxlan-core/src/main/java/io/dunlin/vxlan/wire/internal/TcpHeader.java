package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * TCP header (RFC 9293 section 3.1).
 *
 * <pre>{@code
 *  0                   1                   2                   3
 *  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |          Source Port          |       Destination Port        |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                        Sequence Number                        |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                    Acknowledgment Number                      |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |  Data |       |C|E|U|A|P|R|S|F|                               |
 * | Offset| Rsrvd |W|C|R|C|S|S|Y|I|            Window             |
 * |       |       |R|E|G|K|H|T|N|N|                               |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |           Checksum            |         Urgent Pointer        |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                           Options …                           |
 * }</pre>
 *
 * <p>The constants that are named after fields are byte offsets from the start of the header, and {@code at} is the
 * offset of that start in the memory.
 */
public final class TcpHeader {
    public static final int SOURCE_PORT = 0;
    public static final int DESTINATION_PORT = 2;
    public static final int SEQUENCE = 4;
    public static final int ACKNOWLEDGMENT = 8;
    public static final int DATA_OFFSET = 12;
    public static final int FLAGS = 13;
    public static final int CHECKSUM = 16;
    public static final int URGENT_POINTER = 18;
    /** The header length without options, in bytes. */
    public static final int LENGTH = 20;

    public static final int FLAG_FIN = 0x01;
    public static final int FLAG_SYN = 0x02;
    public static final int FLAG_RST = 0x04;
    public static final int FLAG_PSH = 0x08;
    public static final int FLAG_ACK = 0x10;
    /** The ECN-Echo flag (RFC 3168). */
    public static final int FLAG_ECE = 0x40;
    /** The Congestion Window Reduced flag (RFC 3168). */
    public static final int FLAG_CWR = 0x80;

    /**
     * A mask for the FIN and PSH flags, which only the last segment of a GSO packet may carry. It applies to the 64-bit
     * word that starts at the {@link #ACKNOWLEDGMENT} field.
     */
    private static final long LAST_SEGMENT_FLAGS = (FLAG_FIN | FLAG_PSH) << 16;

    /** The "end of option list" option kind. */
    public static final int OPTION_END = 0;
    /** The "no operation" option kind, which is a single byte without a length. */
    public static final int OPTION_NOP = 1;
    /** The "maximum segment size" option kind. The option is 4 bytes long (RFC 9293 section 3.7.1). */
    public static final int OPTION_MSS = 2;

    private TcpHeader() {}

    /**
     * Returns whether {@code available} bytes are enough for a TCP header without options. Call this first: the
     * accessors do not check the packet length.
     */
    public static boolean checkLength(int available) {
        return available >= LENGTH;
    }

    /** Returns the header length in bytes, including options. The result is 0 to 60; values below 20 are invalid. */
    public static int headerLength(Memory memory, int at) {
        return memory.u8(at + DATA_OFFSET) >>> 4 << 2;
    }

    /** Returns the control bits, which are a combination of constants such as {@link #FLAG_SYN}. */
    public static int flags(Memory memory, int at) {
        return memory.u8(at + FLAGS);
    }

    public static void setFlags(Memory memory, int at, int flags) {
        memory.u8(at + FLAGS, flags);
    }

    /** Returns the acknowledgment number, which is unsigned and wraps around. */
    public static int acknowledgment(Memory memory, int at) {
        return memory.i32(at + ACKNOWLEDGMENT);
    }

    /** Returns the sequence number, which is unsigned and wraps around. */
    public static int sequence(Memory memory, int at) {
        return memory.i32(at + SEQUENCE);
    }

    /**
     * Returns the partial checksum of the header fields that are identical in all segments of a GSO packet. This
     * excludes the sequence number, flags and checksum fields.
     *
     * @param headerLength the header length in bytes, including options
     */
    public static long sumOfShared(Memory memory, int at, int headerLength) {
        int sequence = sequence(memory, at);
        return InternetChecksum.sum(memory, at, headerLength)
                + InternetChecksum.without(sequence >>> 16)
                + InternetChecksum.without(sequence)
                + InternetChecksum.without(flags(memory, at))
                + InternetChecksum.without(memory.u16(at + CHECKSUM));
    }

    /**
     * Sets a segment's sequence number, flags and checksum.
     *
     * @param sum the combined partial sums of the pseudo-header, the payload and {@link #sumOfShared}
     */
    public static void setOwn(Memory memory, int at, int sequence, int flags, long sum) {
        memory.i32(at + SEQUENCE, sequence);
        memory.u8(at + FLAGS, flags);
        long all = sum
                + InternetChecksum.word(sequence >>> 16)
                + InternetChecksum.word(sequence)
                + InternetChecksum.word(flags);
        memory.u16(at + CHECKSUM, InternetChecksum.finish(all));
    }

    /** Writes a 20-byte header whose window and checksum are 0. */
    public static void write(
            Memory memory, int at, int sourcePort, int destinationPort, int sequence, int acknowledgment, int flags) {
        memory.u16(at + SOURCE_PORT, sourcePort);
        memory.u16(at + DESTINATION_PORT, destinationPort);
        memory.i32(at + SEQUENCE, sequence);
        memory.i32(at + ACKNOWLEDGMENT, acknowledgment);
        memory.i32(at + DATA_OFFSET, LENGTH >> 2 << 28 | flags << 16);
        memory.i32(at + CHECKSUM, 0);
    }

    /** Returns the checksum field, 0 to 0xffff. */
    public static int checksum(Memory memory, int at) {
        return memory.u16(at + CHECKSUM);
    }

    /** Sets the checksum field, 0 to 0xffff. */
    public static void setChecksum(Memory memory, int at, int checksum) {
        memory.u16(at + CHECKSUM, checksum);
    }

    /**
     * Returns whether two TCP headers could belong to segments of the same GSO packet. Both headers are
     * {@code headerLength} bytes long, and must be equal except for the sequence number, the checksum, and the PSH and
     * FIN flags.
     */
    public static boolean areAlike(Memory memory, int one, int other, int headerLength) {
        long differences = memory.i64(one + ACKNOWLEDGMENT) ^ memory.i64(other + ACKNOWLEDGMENT);
        return memory.i32(one) == memory.i32(other)
                && (differences & ~LAST_SEGMENT_FLAGS) == 0
                && memory.u16(one + URGENT_POINTER) == memory.u16(other + URGENT_POINTER)
                && memory.areEqual(one + LENGTH, other + LENGTH, headerLength - LENGTH);
    }

    /**
     * Returns the option byte at {@code offset} from the start of the header. The offset must be less than
     * {@link #headerLength}.
     */
    public static int optionByte(Memory memory, int at, int offset) {
        return memory.u8(at + offset);
    }

    /** Returns the 16-bit option value at {@code offset}. */
    public static int optionWord(Memory memory, int at, int offset) {
        return memory.u16(at + offset);
    }

    /**
     * Sets a 16-bit option value and updates the checksum (RFC 1624).
     *
     * @param offset the offset from the start of the header, which is odd if the preceding options have an odd length
     */
    public static void setOptionWord(Memory memory, int at, int offset, int value) {
        int before = memory.u16(at + offset);
        memory.u16(at + offset, value);
        int checksum = memory.u16(at + CHECKSUM);
        // The checksum sums 16-bit words at even offsets. A value at an odd offset straddles two words, so its bytes
        // must be swapped for the incremental update.
        boolean odd = (offset & 1) != 0;
        memory.u16(
                at + CHECKSUM,
                InternetChecksum.update(checksum, odd ? swap(before) : before, odd ? swap(value) : value));
    }

    private static int swap(int word) {
        return Short.reverseBytes((short) word) & 0xffff;
    }
}
