package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * VXLAN header (RFC 7348 section 5).
 *
 * <pre>{@code
 *  0                   1                   2                   3
 *  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |R|R|R|R|I|R|R|R|            Reserved                           |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                VXLAN Network Identifier (VNI) |   Reserved    |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * }</pre>
 *
 * <p>The constants that are named after fields are byte offsets from the start of the header, and {@code at} is the
 * offset of that start in the memory.
 */
public final class VxlanHeader {
    /** The default UDP destination port (RFC 7348 section 8.2). */
    public static final int PORT = 4789;

    public static final int FLAGS = 0;
    public static final int VNI = 4;

    /** The header length in bytes. */
    public static final int LENGTH = 8;

    /** The I flag: the VNI is valid. */
    public static final int FLAG_VNI = 0x08;

    private VxlanHeader() {}

    /**
     * Returns whether {@code available} bytes are enough for a VXLAN header. Call this first: the accessors do not
     * check the packet length.
     */
    public static boolean checkLength(int available) {
        return available >= LENGTH;
    }

    public static int flags(Memory memory, int at) {
        return memory.u8(at + FLAGS);
    }

    /** Returns the network identifier, 0 to 16,777,215. */
    public static int vni(Memory memory, int at) {
        return memory.i32(at + VNI) >>> 8;
    }

    /** Returns whether two headers are identical, including the reserved fields. */
    public static boolean areEqual(Memory memory, int one, int other) {
        return memory.i64(one) == memory.i64(other);
    }

    /** Writes a header, with the reserved fields set to 0. */
    public static void write(Memory memory, int at, int vni) {
        memory.i32(at + FLAGS, FLAG_VNI << 24);
        memory.i32(at + VNI, vni << 8);
    }
}
