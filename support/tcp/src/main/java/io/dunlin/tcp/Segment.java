package io.dunlin.tcp;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.TcpHeader;

/** A parsed incoming segment. Mutable, and reused for every segment. */
final class Segment {
    private static final int WINDOW = 14;

    final SegmentOptions options = new SegmentOptions();
    Memory packet = Memory.of(new byte[0]);
    int sequence;
    int acknowledgment;
    int flags;

    /** The raw window field from the TCP header, before window scaling is applied. */
    int window;

    /** Whether a router set the ECN Congestion Experienced mark. */
    boolean isMarked;

    int sourcePort;
    int destinationPort;
    int headerLength;
    int dataLength;

    /**
     * The offsets of the payload chunks. A GRO packet has one chunk per coalesced segment, and all chunks except the
     * last have the same length.
     */
    private final int[] chunks = new int[PacketBatch.MAX_SEGMENTS];

    private int chunkLength;

    /**
     * Parses a segment.
     *
     * @param at the offset of the TCP header
     * @param length the length of the header and the payload
     * @return false if the segment is malformed
     */
    boolean read(Memory bytes, int at, int length) {
        if (!TcpHeader.checkLength(length)) {
            return false;
        }
        headerLength = TcpHeader.headerLength(bytes, at);
        if (headerLength < TcpHeader.LENGTH || headerLength > length) {
            return false;
        }
        packet = bytes;
        sourcePort = bytes.u16(at + TcpHeader.SOURCE_PORT);
        destinationPort = bytes.u16(at + TcpHeader.DESTINATION_PORT);
        sequence = TcpHeader.sequence(bytes, at);
        acknowledgment = TcpHeader.acknowledgment(bytes, at);
        flags = TcpHeader.flags(bytes, at);
        window = bytes.u16(at + WINDOW);
        chunks[0] = at + headerLength;
        chunkLength = length - headerLength;
        dataLength = chunkLength;
        options.read(bytes, at, headerLength);
        return true;
    }

    /**
     * Parses a packet that may have been {@linkplain PacketBatch#join coalesced} from several segments.
     *
     * @param at the offset of the TCP header
     * @return false if the packet is malformed or has a bad checksum
     */
    boolean read(PacketBatch batch, int index, int at) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int length = batch.length(index) - (at - ip);
        if (!read(memory, at, length)) {
            return false;
        }
        int next = batch.next(index);
        for (int i = 1; next != PacketBatch.NO_PACKET; i++) {
            chunks[i] = batch.start(next);
            dataLength += batch.length(next);
            next = batch.next(next);
        }
        return batch.isChecksumPartial(index) || isChecksumValid(memory, ip, at, length);
    }

    static boolean isChecksumValid(Memory packet, int ip, int at, int length) {
        return InternetChecksum.isRight(InternetChecksum.pseudoHeader(packet, ip, IpProtocol.TCP, length)
                + InternetChecksum.sum(packet, at, length));
    }

    /** Copies part of the payload, starting at {@code offset}. */
    void copyTo(int offset, byte[] into, int at, int bytes) {
        int piece = chunkLength == 0 ? 0 : offset / chunkLength;
        int from = offset - piece * chunkLength;
        int done = 0;
        while (done < bytes) {
            int part = Math.min(bytes - done, chunkLength - from);
            packet.get(chunks[piece] + from, into, at + done, part);
            done += part;
            piece++;
            from = 0;
        }
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /**
     * Returns the amount of sequence space that the segment occupies (SEG.LEN): its payload length, plus one each for
     * SYN and FIN.
     */
    int length() {
        return dataLength + (has(TcpHeader.FLAG_SYN) ? 1 : 0) + (has(TcpHeader.FLAG_FIN) ? 1 : 0);
    }
}
