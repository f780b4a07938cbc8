package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * The header that precedes each packet, in both directions, on a TUN device with IFF_VNET_HDR: {@code struct
 * virtio_net_hdr} (linux/virtio_net.h; Virtio 1.3 section 5.1.6), in native byte order.
 * <pre>
 *  0 flags (1)   1 gso_type (1)   2 hdr_len (2)   4 gso_size (2)   6 csum_start (2)   8 csum_offset (2)
 * </pre>
 */
public final class VirtioNetHeader {
    public static final int LENGTH = 10;

    /** A bit in {@link #flags}: the checksum at {@link #checksumStart} + {@link #checksumOffset} is partial. */
    public static final int NEEDS_CHECKSUM = 1;

    // Values of gsoType
    public static final int GSO_NONE = 0;
    public static final int GSO_TCPV4 = 1;
    public static final int GSO_TCPV6 = 4;
    public static final int GSO_UDP = 5;
    /** A flag in the GSO type: the first TCP segment carries CWR. */
    public static final int GSO_ECN = 0x80;

    private static final int FLAGS = 0;
    private static final int GSO_TYPE = 1;
    private static final int HEADER_LENGTH = 2;
    private static final int GSO_SIZE = 4;
    private static final int CHECKSUM_START = 6;
    private static final int CHECKSUM_OFFSET = 8;

    private VirtioNetHeader() {}

    public static int flags(Memory memory, int at) {
        return memory.u8(at + FLAGS);
    }

    public static int gsoType(Memory memory, int at) {
        return memory.u8(at + GSO_TYPE);
    }

    /** Returns the payload size of each segment, in bytes. */
    public static int gsoSize(Memory memory, int at) {
        return memory.hostU16(at + GSO_SIZE);
    }

    /** Returns the offset from the start of the packet at which checksum coverage begins. */
    public static int checksumStart(Memory memory, int at) {
        return memory.hostU16(at + CHECKSUM_START);
    }

    /** Returns the offset of the checksum field relative to {@link #checksumStart}. */
    public static int checksumOffset(Memory memory, int at) {
        return memory.hostU16(at + CHECKSUM_OFFSET);
    }

    /** Writes the header for a non-GSO packet with a complete checksum. */
    static void writePlain(Memory memory, int at) {
        memory.hostI64(at, 0);
        memory.hostU16(at + CHECKSUM_OFFSET, 0);
    }

    static void writeChecksum(Memory memory, int at, int start, int offset) {
        memory.u8(at + FLAGS, NEEDS_CHECKSUM);
        memory.hostU16(at + CHECKSUM_START, start);
        memory.hostU16(at + CHECKSUM_OFFSET, offset);
    }

    static void writeGso(Memory memory, int at, int type, int headerLength, int size) {
        memory.u8(at + GSO_TYPE, type);
        memory.hostU16(at + HEADER_LENGTH, headerLength);
        memory.hostU16(at + GSO_SIZE, size);
    }
}
