package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.Memory;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * SCTP packet (RFC 9260 section 3): a common header, then chunks.
 *
 * <pre>{@code
 *  0                   1                   2                   3
 *  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |       Source Port Number      |    Destination Port Number    |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                       Verification Tag                        |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                  Checksum (CRC32c, little-endian)             |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |  Chunk Type   |  Chunk Flags  |          Chunk Length         |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                          Chunk Value …                        |
 * }</pre>
 *
 * <p>The checksum covers no IP addresses, so a packet can be relayed between other addresses. However, each side's first chunk (INIT or INIT ACK) lists its additional addresses, apart
 * from the source address. {@link #lead} removes them.
 */
public final class SctpPacket {
    /** The minimum packet length in bytes: the common header and one chunk header. */
    public static final int LENGTH = 16;

    private static final int SOURCE_PORT = 0;
    private static final int DESTINATION_PORT = 2;
    private static final int CHECKSUM = 8;
    private static final int CHUNK = 12;

    // Chunk types
    private static final int INIT = 1;
    private static final int INIT_ACK = 2;
    private static final int ABORT = 6;
    private static final int ERROR = 9;
    private static final int SHUTDOWN_COMPLETE = 14;

    /** The offset of the parameters within an INIT or INIT ACK chunk. */
    private static final int PARAMETERS = 20;

    // Parameter types
    private static final int IPV4_ADDRESS = 5;
    private static final int IPV6_ADDRESS = 6;
    private static final int HOST_NAME = 11;
    private static final int SUPPORTED_ADDRESS_TYPES = 12;
    private static final int SUPPORTED_EXTENSIONS = 0x8008;

    /** The padding parameter, which receivers ignore (RFC 4820). */
    private static final int PADDING = 0x8005;

    // The dynamic address reconfiguration chunk types (RFC 5061). To hide this extension from the receiver, their
    // entries in a Supported Extensions parameter are overwritten with the DATA chunk type, which every SCTP stack
    // supports.
    private static final byte ASCONF = (byte) 0xc1;
    private static final byte ASCONF_ACK = (byte) 0x80;
    private static final byte DATA = 0;

    private SctpPacket() {}

    /**
     * Returns whether the buffer contains an SCTP packet with a valid checksum. Call this first: the other methods do
     * not check the packet length.
     *
     * @param packet a buffer in network byte order whose remaining bytes are the packet, as for all methods of this
     *     class; its position is not changed
     */
    public static boolean isRight(ByteBuffer packet) {
        return packet.remaining() >= LENGTH
                && checksum(packet) == Integer.reverseBytes(packet.getInt(packet.position() + CHECKSUM));
    }

    /** Computes the packet's checksum, treating the checksum field as zero. */
    private static int checksum(ByteBuffer packet) {
        int at = packet.position();
        int end = packet.limit();
        var crc = new CRC32C();
        crc.update(packet.limit(at + CHECKSUM));
        packet.limit(end);
        for (int i = 0; i < Integer.BYTES; i++) {
            crc.update(0);
        }
        crc.update(packet.position(at + CHUNK));
        packet.position(at);
        return (int) crc.getValue();
    }

    /** Returns the source port of the packet that starts at the buffer's position. */
    public static int sourcePort(ByteBuffer packet) {
        return Short.toUnsignedInt(packet.getShort(packet.position() + SOURCE_PORT));
    }

    /** Returns the destination port of the packet that starts at the buffer's position. */
    public static int destinationPort(ByteBuffer packet) {
        return Short.toUnsignedInt(packet.getShort(packet.position() + DESTINATION_PORT));
    }

    /**
     * Returns whether an SCTP endpoint may send this chunk type in reply to an unknown peer. Receiving such a chunk
     * therefore does not prove that an SCTP association exists.
     */
    public static boolean isOfNone(int chunkType) {
        return chunkType == INIT_ACK || chunkType == ABORT || chunkType == ERROR || chunkType == SHUTDOWN_COMPLETE;
    }

    /** Returns the type of the first chunk. */
    public static int chunkType(ByteBuffer packet) {
        return Byte.toUnsignedInt(packet.get(packet.position() + CHUNK));
    }

    /** Returns the type of the first chunk of the packet at offset {@code at}. */
    public static int chunkType(Memory memory, int at) {
        return memory.u8(at + CHUNK);
    }

    /**
     * Rewrites a packet for relaying: sets its ports, and removes the sender's additional addresses so that the
     * receiver knows only the packet's source address.
     *
     * @param packet a {@linkplain #isRight valid} packet, whose checksum is updated
     */
    public static void lead(ByteBuffer packet, int sourcePort, int destinationPort) {
        int at = packet.position();
        boolean isChanged = sourcePort(packet) != sourcePort || destinationPort(packet) != destinationPort;
        packet.putShort(at + SOURCE_PORT, (short) sourcePort);
        packet.putShort(at + DESTINATION_PORT, (short) destinationPort);
        int type = chunkType(packet);
        if (type == INIT || type == INIT_ACK) { // these chunks are never bundled with others
            isChanged |= hideAddresses(packet, at + CHUNK);
        }
        if (isChanged) {
            packet.putInt(at + CHECKSUM, Integer.reverseBytes(checksum(packet)));
        }
    }

    /**
     * Overwrites the address parameters of an INIT or INIT ACK chunk with padding, which keeps the chunk length
     * unchanged. Returns whether the packet was modified.
     */
    private static boolean hideAddresses(ByteBuffer packet, int chunk) {
        boolean isChanged = false;
        int end = Math.min(packet.limit(), chunk + Short.toUnsignedInt(packet.getShort(chunk + 2)));
        int at = chunk + PARAMETERS;
        while (at + 4 <= end) {
            int type = Short.toUnsignedInt(packet.getShort(at));
            int length = Short.toUnsignedInt(packet.getShort(at + 2));
            if (length < 4 || at + length > end) {
                return isChanged; // malformed: the receiver will reject it
            }
            switch (type) {
                case IPV4_ADDRESS, IPV6_ADDRESS, HOST_NAME, SUPPORTED_ADDRESS_TYPES -> {
                    packet.putShort(at, (short) PADDING);
                    for (int i = at + 4; i < at + length; i++) {
                        packet.put(i, (byte) 0);
                    }
                    isChanged = true;
                }
                case SUPPORTED_EXTENSIONS -> isChanged |= hideExtensions(packet, at + 4, at + length);
                default -> {
                    // unrelated to addresses
                }
            }
            at += length + 3 & -4;
        }
        return isChanged;
    }

    private static boolean hideExtensions(ByteBuffer packet, int from, int to) {
        boolean isChanged = false;
        for (int at = from; at < to; at++) {
            byte type = packet.get(at);
            if (type == ASCONF || type == ASCONF_ACK) {
                packet.put(at, DATA);
                isChanged = true;
            }
        }
        return isChanged;
    }
}
