package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * Neighbour solicitation and advertisement (RFC 4861 sections 4.3, 4.4, 4.6.1): an ICMPv6 header, the target, options.
 *
 * <pre>{@code
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * | Type 135, 136 |     Code 0    |          Checksum             |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |R|S|O|                     Reserved                            |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                    Target Address (16 bytes)                  |
 * |   Option: type, length in units of 8, link-layer address …    |
 * }</pre>
 *
 * <p>The constants that are named after fields are byte offsets from the start of the message, and {@code at} is the
 * offset of that start in the memory.
 */
public final class NeighbourMessage {
    public static final int TARGET = 8;
    public static final int OPTIONS = 24;
    /** The message length without options, in bytes. */
    public static final int LENGTH = 24;
    /** The message length with one link-layer address option, in bytes. */
    public static final int LENGTH_WITH_MAC = 32;

    public static final int FLAG_SOLICITED = 0x4000_0000;
    public static final int FLAG_OVERRIDE = 0x2000_0000;

    public static final int OPTION_SOURCE_MAC = 1;
    public static final int OPTION_TARGET_MAC = 2;

    private NeighbourMessage() {}

    /**
     * Returns whether {@code available} bytes are enough for a neighbor discovery message without options. Call this
     * first: the accessors do not check the packet length.
     */
    public static boolean checkLength(int available) {
        return available >= LENGTH;
    }

    /** Returns the high 64 bits of the target address. */
    public static long targetHigh(Memory memory, int at) {
        return memory.i64(at + TARGET);
    }

    /** Returns the low 64 bits of the target address. */
    public static long targetLow(Memory memory, int at) {
        return memory.i64(at + TARGET + 8);
    }

    /**
     * Returns whether the option lengths are nonzero and exactly fill a message of {@code bytes} bytes (RFC 4861
     * section 7.1.1).
     */
    public static boolean areOptionsRight(Memory memory, int at, int bytes) {
        int offset = OPTIONS;
        while (offset < bytes) {
            if (bytes - offset < 8) {
                return false;
            }
            int length = memory.u8(at + offset + 1) << 3;
            if (length == 0) {
                return false;
            }
            offset += length;
        }
        return offset == bytes;
    }

    /**
     * Returns whether the message has an option of the given type. The options must have passed
     * {@link #areOptionsRight}.
     */
    public static boolean hasOption(Memory memory, int at, int bytes, int type) {
        for (int offset = OPTIONS; offset < bytes; offset += memory.u8(at + offset + 1) << 3) {
            if (memory.u8(at + offset) == type) {
                return true;
            }
        }
        return false;
    }

    /** Writes an advertisement of {@link #LENGTH_WITH_MAC} bytes with a checksum of 0. */
    public static void writeAdvertisement(Memory memory, int at, int flags, long targetHigh, long targetLow, long mac) {
        IcmpHeader.write(memory, at, IcmpHeader.V6_NEIGHBOUR_ADVERTISEMENT, 0, flags);
        memory.i64(at + TARGET, targetHigh);
        memory.i64(at + TARGET + 8, targetLow);
        memory.u16(at + OPTIONS, OPTION_TARGET_MAC << 8 | 1);
        memory.u48(at + OPTIONS + 2, mac);
    }
}
