package io.dunlin.node.packet.capture;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encodes pcapng blocks (draft-ietf-opsawg-pcapng) into a buffer, in little-endian order. Times are nanoseconds since
 * the epoch. Not thread-safe.
 *
 * <pre>
 *   block    | type (4) | total length (4) | fixed fields | options | total length (4) |
 *   option   | code (2) | length (2) | value, padded to 4 bytes |
 * </pre>
 */
final class PcapngWriter {
    private static final int SECTION_HEADER = 0x0a0d_0d0a;
    private static final int INTERFACE_DESCRIPTION = 1;
    private static final int INTERFACE_STATISTICS = 5;
    private static final int ENHANCED_PACKET = 6;

    private static final int BYTE_ORDER_MAGIC = 0x1a2b_3c4d;
    private static final long UNKNOWN_SECTION_LENGTH = -1;

    /**
     * The link type of packets that start with an IPv4 or IPv6 header. The registered number is 101, but libpcap converts
     * it to this one for the first interface only, and then rejects the second because its type differs (sf-pcapng.c).
     */
    private static final short DLT_RAW = 12;

    private static final int END_OF_OPTIONS = 0;
    private static final int OPT_COMMENT = 1;
    private static final int SHB_USERAPPL = 4;
    private static final int IF_NAME = 2;
    private static final int IF_TSRESOL = 9;
    private static final int EPB_FLAGS = 2;
    private static final int EPB_DROPCOUNT = 4;
    private static final int ISB_IFDROP = 5;

    private static final byte NANOSECONDS = 9;
    private static final int INBOUND = 1;
    private static final int OUTBOUND = 2;

    /** An upper bound on the bytes of a block besides its packet or text. */
    private static final int BLOCK_OVERHEAD = 64;

    private ByteBuffer buffer = allocate(4096);
    private int blockStart;
    private int taken;

    void sectionHeader(String comment) {
        byte[] text = comment.getBytes(UTF_8);
        begin(SECTION_HEADER, text.length);
        buffer.putInt(BYTE_ORDER_MAGIC).putShort((short) 1).putShort((short) 0).putLong(UNKNOWN_SECTION_LENGTH);
        option(OPT_COMMENT, text);
        option(SHB_USERAPPL, "Dunlin".getBytes(UTF_8));
        end();
    }

    /** Describes the next interface. Interfaces are numbered from 0 in the order of these calls. */
    void interfaceDescription(String name, int snapLength) {
        byte[] text = name.getBytes(UTF_8);
        begin(INTERFACE_DESCRIPTION, text.length);
        buffer.putShort(DLT_RAW).putShort((short) 0).putInt(snapLength);
        option(IF_NAME, text);
        option(IF_TSRESOL, new byte[] {NANOSECONDS});
        end();
    }

    /**
     * Writes a packet.
     *
     * @param stored the number of bytes of {@code data} to write
     * @param length the packet's original length
     * @param droppedBefore the number of packets that are missing between the interface's previous packet and this one
     */
    void packet(int id, long time, boolean isOutbound, byte[] data, int stored, int length, long droppedBefore) {
        begin(ENHANCED_PACKET, stored);
        putInterfaceAndTime(id, time);
        buffer.putInt(stored).putInt(length).put(data, 0, stored);
        pad();
        optionHeader(EPB_FLAGS, Integer.BYTES).putInt(isOutbound ? OUTBOUND : INBOUND);
        if (droppedBefore > 0) {
            optionHeader(EPB_DROPCOUNT, Long.BYTES).putLong(droppedBefore);
        }
        end();
    }

    void interfaceStatistics(int id, long time, long dropped) {
        begin(INTERFACE_STATISTICS, 0);
        putInterfaceAndTime(id, time);
        optionHeader(ISB_IFDROP, Long.BYTES).putLong(dropped);
        end();
    }

    /** Returns the number of bytes that have been written and not taken. */
    int available() {
        return buffer.position() - taken;
    }

    /** Removes up to {@code length} bytes from the buffer, and returns their number. */
    int take(byte[] target, int offset, int length) {
        int bytes = Math.min(length, available());
        buffer.get(taken, target, offset, bytes);
        taken += bytes;
        if (available() == 0) {
            buffer.clear();
            taken = 0;
        }
        return bytes;
    }

    private void begin(int type, int variableBytes) {
        int needed = BLOCK_OVERHEAD + variableBytes;
        if (buffer.remaining() < needed) {
            buffer = allocate(2 * (buffer.position() + needed)).put(buffer.flip());
        }
        blockStart = buffer.position();
        buffer.putInt(type).putInt(0);
    }

    private void end() {
        optionHeader(END_OF_OPTIONS, 0);
        int total = buffer.position() + Integer.BYTES - blockStart;
        buffer.putInt(total).putInt(blockStart + Integer.BYTES, total);
    }

    private void putInterfaceAndTime(int id, long time) {
        buffer.putInt(id).putInt((int) (time >>> Integer.SIZE)).putInt((int) time);
    }

    private void option(int code, byte[] value) {
        optionHeader(code, value.length).put(value);
        pad();
    }

    private ByteBuffer optionHeader(int code, int length) {
        return buffer.putShort((short) code).putShort((short) length);
    }

    private void pad() {
        while (buffer.position() % Integer.BYTES != 0) {
            buffer.put((byte) 0);
        }
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
