package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * Ethernet II header (IEEE 802.3, RFC 894): destination, source, EtherType.
 *
 * <pre>{@code
 *  0                   1                   2                   3
 *  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                        Destination MAC                        |
 * +               +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+               +
 * |               |                               |  Source MAC   |
 * +-+-+-+-+-+-+-+-+                               +-+-+-+-+-+-+-+-+
 * |                                               |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |           EtherType           |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * }</pre>
 *
 * <p>The constants that are named after fields are byte offsets from the start of the header, and {@code at} is the
 * offset of that start in the memory.
 */
public final class EthernetHeader {
    public static final int DESTINATION = 0;
    public static final int SOURCE = 6;
    public static final int TYPE = 12;

    /** The header length in bytes. */
    public static final int LENGTH = 14;

    public static final int TYPE_IPV4 = 0x0800;
    public static final int TYPE_ARP = 0x0806;
    public static final int TYPE_IPV6 = 0x86dd;
    /** The EtherType of an IEEE 802.1Q customer VLAN tag. */
    public static final int TYPE_VLAN = 0x8100;
    /** The EtherType of an IEEE 802.1ad service VLAN tag. */
    public static final int TYPE_SERVICE_VLAN = 0x88a8;

    private EthernetHeader() {}

    /**
     * Returns whether {@code available} bytes are enough for an Ethernet header. Call this first: the accessors do not
     * check the packet length.
     */
    public static boolean checkLength(int available) {
        return available >= LENGTH;
    }

    /** Returns the destination MAC address in the low 48 bits. */
    public static long destination(Memory memory, int at) {
        return memory.u48(at + DESTINATION);
    }

    /** Returns the source MAC address in the low 48 bits. */
    public static long source(Memory memory, int at) {
        return memory.u48(at + SOURCE);
    }

    /** Returns the EtherType, such as {@link #TYPE_IPV4}. */
    public static int type(Memory memory, int at) {
        return memory.u16(at + TYPE);
    }

    /** Returns whether an EtherType is that of an 802.1Q or 802.1ad VLAN tag. */
    public static boolean isVlan(int type) {
        return type == TYPE_VLAN || type == TYPE_SERVICE_VLAN;
    }

    /** Returns whether two headers are identical. */
    public static boolean areEqual(Memory memory, int one, int other) {
        int lastEight = LENGTH - Long.BYTES; // the two 8-byte reads overlap by two bytes
        return memory.i64(one) == memory.i64(other) && memory.i64(one + lastEight) == memory.i64(other + lastEight);
    }

    public static void write(Memory memory, int at, long destination, long source, int type) {
        memory.u48(at + DESTINATION, destination);
        memory.u48(at + SOURCE, source);
        memory.u16(at + TYPE, type);
    }
}
