package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ecn;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.TcpHeader;

/** Writes TCP packets directly into the memory of an {@link Outlet}. */
final class SegmentWriter {
    private static final int HOP_LIMIT = 64;
    private static final int WINDOW = 14;
    private static final int MAX_HEADERS = 40 + 60;

    private final Outlet outlet;
    private Memory packet = Memory.of(new byte[0]);
    private int start;
    private int at;
    private int ecn;

    SegmentWriter(Outlet outlet) {
        this.outlet = outlet;
    }

    /** Starts a packet, and positions the writer at the TCP options. */
    SegmentWriter begin(FourTuple tuple) {
        packet = outlet.memory();
        start = outlet.start();
        at = start + IpHeader.length(tuple.local()) + TcpHeader.LENGTH;
        ecn = Ecn.NOT_ECT;
        return this;
    }

    /** Sets the ECN field of the IP header to one of the values in {@link Ecn}. */
    SegmentWriter ecn(int field) {
        ecn = field;
        return this;
    }

    SegmentWriter u8(int value) {
        packet.u8(at++, value);
        return this;
    }

    SegmentWriter u16(int value) {
        packet.u16(at, value);
        at += 2;
        return this;
    }

    SegmentWriter i32(int value) {
        packet.i32(at, value);
        at += 4;
        return this;
    }

    /** Completes the headers and sends a single segment, with its payload taken from the send buffer. */
    void send(
            FourTuple tuple,
            int flags,
            int sequence,
            int acknowledgment,
            int window,
            SendBuffer data,
            int offset,
            int bytes) {
        send(tuple, flags, sequence, acknowledgment, window, data, offset, bytes, bytes);
    }

    /**
     * Completes the headers, and sends the given bytes as a GSO packet if they exceed one segment.
     *
     * @param segment the maximum segment size, in bytes
     */
    void send(
            FourTuple tuple,
            int flags,
            int sequence,
            int acknowledgment,
            int window,
            SendBuffer data,
            int offset,
            int bytes,
            int segment) {
        int tcp = start + IpHeader.length(tuple.local());
        int headerLength = at - tcp;
        if (at - start > MAX_HEADERS || (headerLength & 3) != 0) {
            throw new IllegalStateException("invalid TCP header length of " + headerLength + " bytes");
        }
        int length = headerLength + bytes;
        data.copyTo(offset, packet, at, bytes);
        IpHeader.write(packet, start, length, HOP_LIMIT, IpProtocol.TCP, tuple.local(), tuple.remote());
        if (ecn != Ecn.NOT_ECT) {
            Ecn.set(packet, start, ecn);
        }
        TcpHeader.write(packet, tcp, tuple.localPort(), tuple.remotePort(), sequence, acknowledgment, flags);
        packet.u8(tcp + TcpHeader.DATA_OFFSET, headerLength >> 2 << 4);
        packet.u16(tcp + WINDOW, window);
        packet.u16(
                tcp + TcpHeader.CHECKSUM,
                InternetChecksum.partial(InternetChecksum.pseudoHeader(packet, start, IpProtocol.TCP, length)));
        outlet.send(tcp - start + length, tcp, bytes > segment ? segment : 0);
    }
}
