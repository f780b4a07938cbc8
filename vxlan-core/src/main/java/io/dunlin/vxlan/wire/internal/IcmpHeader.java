package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;

/**
 * ICMP (RFC 792) and ICMPv6 (RFC 4443) header, which have the same layout.
 *
 * <pre>{@code
 *  0                   1                   2                   3
 *  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |     Type      |     Code      |          Checksum             |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |     by type: identifier and sequence number, or an MTU        |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * }</pre>
 *
 * <p>The constants that are named after fields are byte offsets from the start of the header, and {@code at} is the
 * offset of that start in the memory.
 */
public final class IcmpHeader {
    public static final int TYPE = 0;
    public static final int CODE = 1;
    public static final int CHECKSUM = 2;

    /** The offset of the last four bytes of the header, whose meaning depends on the type. */
    public static final int REST = 4;

    /** The header length in bytes. */
    public static final int LENGTH = 8;

    public static final int ECHO_REPLY = 0;
    public static final int UNREACHABLE = 3;
    public static final int ECHO_REQUEST = 8;
    public static final int TIME_EXCEEDED = 11;
    public static final int PARAMETER_PROBLEM = 12;
    /**
     * A code for {@link #UNREACHABLE}: fragmentation needed and DF set. Bytes 6 and 7 hold the next-hop MTU (RFC 1191).
     */
    public static final int FRAGMENTATION_NEEDED = 4;

    /** A code for {@link #UNREACHABLE}: no socket is listening on the port. */
    public static final int PORT_UNREACHABLE = 3;

    /** The ICMPv6 Destination Unreachable message type. */
    public static final int V6_UNREACHABLE = 1;
    /** A code for {@link #V6_UNREACHABLE}: no socket is listening on the port. */
    public static final int V6_PORT_UNREACHABLE = 4;
    /** The ICMPv6 Packet Too Big message type. Bytes 4 to 7 of the message hold the MTU. */
    public static final int V6_TOO_BIG = 2;
    /** The first informational ICMPv6 type. All lower types are errors. */
    public static final int V6_FIRST_INFORMATIONAL = 128;

    public static final int V6_ECHO_REQUEST = 128;
    public static final int V6_ECHO_REPLY = 129;
    public static final int V6_ROUTER_SOLICITATION = 133;
    public static final int V6_NEIGHBOUR_SOLICITATION = 135;
    public static final int V6_NEIGHBOUR_ADVERTISEMENT = 136;
    public static final int V6_REDIRECT = 137;

    private IcmpHeader() {}

    /**
     * Returns whether {@code available} bytes are enough for an ICMP header. Call this first: the accessors do not
     * check the packet length.
     */
    public static boolean checkLength(int available) {
        return available >= LENGTH;
    }

    public static int type(Memory memory, int at) {
        return memory.u8(at + TYPE);
    }

    public static int code(Memory memory, int at) {
        return memory.u8(at + CODE);
    }

    /** Returns the identifier of an echo request or reply. */
    public static int identifier(Memory memory, int at) {
        return memory.u16(at + REST);
    }

    /** Returns the checksum field, 0 to 0xffff. */
    public static int checksum(Memory memory, int at) {
        return memory.u16(at + CHECKSUM);
    }

    /** Writes the type, the code and the four bytes after the checksum, and sets the checksum to 0. */
    public static void write(Memory memory, int at, int type, int code, int rest) {
        memory.i32(at, type << 24 | code << 16);
        memory.i32(at + REST, rest);
    }

    /** Sets the type and updates the checksum. The code is not changed. */
    public static void setType(Memory memory, int at, int type) {
        int before = memory.u16(at);
        int after = type << 8 | (before & 0xff);
        memory.u16(at, after);
        int checksum = InternetChecksum.update(memory.u16(at + CHECKSUM), before, after);
        // An echo reply with identifier 0, sequence number 0 and an all-zero payload needs the checksum 0xffff, but the
        // incremental update yields 0. The update also yields 0 if the payload sums to 0xffff. Since 0xffff is a valid
        // checksum in both cases, the payload need not be inspected.
        if (checksum == 0 && after == 0 && memory.i32(at + REST) == 0) {
            checksum = 0xffff;
        }
        setChecksum(memory, at, checksum);
    }

    public static void setChecksum(Memory memory, int at, int checksum) {
        memory.u16(at + CHECKSUM, checksum);
    }

    /** Computes and stores the checksum of an ICMPv4 message. The checksum field must be 0. */
    public static void completeIpv4(Memory memory, int at, int bytes) {
        setChecksum(memory, at, InternetChecksum.finish(InternetChecksum.sum(memory, at, bytes)));
    }

    /**
     * Computes and stores the checksum of an ICMPv6 message, using the pseudo-header of the IPv6 header at {@code ip}.
     * The checksum field must be 0.
     */
    public static void completeIpv6(Memory memory, int ip, int at, int bytes) {
        long pseudo = InternetChecksum.pseudoHeaderIpv6(memory, ip, IpProtocol.ICMPV6, bytes);
        setChecksum(memory, at, InternetChecksum.finish(pseudo + InternetChecksum.sum(memory, at, bytes)));
    }

    /** Returns whether the checksum of an ICMPv4 message is valid. */
    public static boolean isChecksumRightIpv4(Memory memory, int at, int bytes) {
        return InternetChecksum.isRight(InternetChecksum.sum(memory, at, bytes));
    }

    /** Returns whether the checksum of an ICMPv6 message, which covers the IPv6 pseudo-header, is valid. */
    public static boolean isChecksumRightIpv6(Memory memory, int ip, int at, int bytes) {
        long pseudo = InternetChecksum.pseudoHeaderIpv6(memory, ip, IpProtocol.ICMPV6, bytes);
        return InternetChecksum.isRight(pseudo + InternetChecksum.sum(memory, at, bytes));
    }
}
