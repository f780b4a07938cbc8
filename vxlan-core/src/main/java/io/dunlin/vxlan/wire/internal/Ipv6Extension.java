package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * IPv6 extension headers (RFC 8200 section 4). The first byte of each is the type of the next header. Except in a
 * fragment header, the second byte is the length in 8-byte units, not counting the first 8 bytes.
 */
public final class Ipv6Extension {
    public static final int HOP_BY_HOP = 0;
    public static final int ROUTING = 43;
    public static final int FRAGMENT = 44;
    public static final int DESTINATION_OPTIONS = 60;

    /** The minimum length of an extension header, in bytes. */
    public static final int LENGTH = 8;

    private static final int ROUTING_TYPE = 2;
    private static final int FRAGMENT_OFFSET = 2;
    private static final int IDENTIFICATION = 4;

    private Ipv6Extension() {}

    /**
     * Returns whether {@code available} bytes are enough for a minimum-size extension header. Call this first: the
     * accessors do not check the packet length.
     */
    public static boolean checkLength(int available) {
        return available >= LENGTH;
    }

    /** Returns whether the type is one of the four that this class has constants for. */
    public static boolean isExtension(int nextHeader) {
        return nextHeader == HOP_BY_HOP
                || nextHeader == ROUTING
                || nextHeader == FRAGMENT
                || nextHeader == DESTINATION_OPTIONS;
    }

    public static int nextHeader(Memory memory, int at) {
        return memory.u8(at);
    }

    /** Returns the length in bytes of an extension header of the given type. */
    public static int headerLength(Memory memory, int at, int type) {
        return type == FRAGMENT ? LENGTH : LENGTH + (memory.u8(at + 1) << 3);
    }

    public static int routingType(Memory memory, int at) {
        return memory.u8(at + ROUTING_TYPE);
    }

    /** Returns the fragment offset field of a fragment header, converted to bytes. */
    public static int fragmentOffset(Memory memory, int at) {
        return memory.u16(at + FRAGMENT_OFFSET) & ~7;
    }

    /** Returns the "more fragments" flag of a fragment header. */
    public static boolean moreFragments(Memory memory, int at) {
        return (memory.u16(at + FRAGMENT_OFFSET) & 1) != 0;
    }

    /**
     * Writes a fragment header.
     *
     * @param next the protocol of the fragmented payload
     * @param offset the fragment offset in bytes, a multiple of eight
     * @param identification the value shared by all fragments of the packet
     */
    public static void writeFragment(Memory memory, int at, int next, int offset, boolean hasMore, int identification) {
        memory.u8(at, next);
        memory.u8(at + 1, 0);
        memory.u16(at + FRAGMENT_OFFSET, offset | (hasMore ? 1 : 0));
        memory.i32(at + IDENTIFICATION, identification);
    }

    /** Returns the identification from a fragment header, which all fragments of a packet share. */
    public static int identification(Memory memory, int at) {
        return memory.i32(at + IDENTIFICATION);
    }
}
