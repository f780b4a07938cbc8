package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * UDP header (RFC 768).
 *
 * <pre>{@code
 *  0                   1                   2                   3
 *  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |          Source Port          |        Destination Port       |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |            Length             |            Checksum           |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * }</pre>
 *
 * <p>The constants that are named after fields are byte offsets from the start of the header, and {@code at} is the
 * offset of that start in the memory.
 */
public final class UdpHeader {
    public static final int SOURCE_PORT = 0;
    public static final int DESTINATION_PORT = 2;
    public static final int DATAGRAM_LENGTH = 4;
    public static final int CHECKSUM = 6;

    /** The header length in bytes. */
    public static final int LENGTH = 8;

    private UdpHeader() {}

    /**
     * Returns whether {@code available} bytes are enough for a UDP header. Call this first: the accessors do not check
     * the packet length.
     */
    public static boolean checkLength(int available) {
        return available >= LENGTH;
    }

    public static int sourcePort(Memory memory, int at) {
        return memory.u16(at + SOURCE_PORT);
    }

    /** Sets the source port. The port accessors also work for TCP, whose ports have the same offsets. */
    public static void setSourcePort(Memory memory, int at, int port) {
        memory.u16(at + SOURCE_PORT, port);
    }

    public static void setDestinationPort(Memory memory, int at, int port) {
        memory.u16(at + DESTINATION_PORT, port);
    }

    public static int destinationPort(Memory memory, int at) {
        return memory.u16(at + DESTINATION_PORT);
    }

    /**
     * Returns the source and destination ports packed into one integer. The value distinguishes flows between the same
     * two hosts. Also works for a TCP header.
     */
    public static int ports(Memory memory, int at) {
        return memory.i32(at);
    }

    /** Returns the partial checksum of the two ports. */
    public static long sumOfPorts(Memory memory, int at) {
        return InternetChecksum.sum(memory, at, DATAGRAM_LENGTH);
    }

    /** Returns the length of the header and payload, in bytes. */
    public static int datagramLength(Memory memory, int at) {
        return memory.u16(at + DATAGRAM_LENGTH);
    }

    /** Sets the length field, which counts the header and the payload. */
    public static void setDatagramLength(Memory memory, int at, int bytes) {
        memory.u16(at + DATAGRAM_LENGTH, bytes);
    }

    /** Returns the checksum field, where 0 means no checksum (RFC 768). */
    public static int checksum(Memory memory, int at) {
        return memory.u16(at + CHECKSUM);
    }

    /**
     * Writes a UDP header with a zero checksum. This is intended for tunneled datagrams, and for datagrams that are
     * authenticated by other means (see RFC 6935 for IPv6).
     */
    public static void writeUnsummed(Memory memory, int at, int sourcePort, int destinationPort, int length) {
        memory.u16(at + SOURCE_PORT, sourcePort);
        memory.u16(at + DESTINATION_PORT, destinationPort);
        memory.u16(at + DATAGRAM_LENGTH, length);
        memory.u16(at + CHECKSUM, 0);
    }

    /** Sets the checksum field, 0 to 0xffff. */
    public static void setChecksum(Memory memory, int at, int checksum) {
        memory.u16(at + CHECKSUM, checksum);
    }
}
