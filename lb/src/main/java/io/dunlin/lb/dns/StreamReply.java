package io.dunlin.lb.dns;

import io.dunlin.lb.dns.internal.NameAnswer;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;

/**
 * Builds the TCP segments sent by the DNS-over-TCP server, {@link NameStreams}. Each reply overwrites the received
 * packet in place. A long reply is built as a GSO packet, which is segmented in software if the device does not support
 * offloading.
 */
final class StreamReply {
    private static final int RST = 0x04;
    private static final int MSS_OPTION_LENGTH = 4;
    /**
     * The maximum number of TCP segments in one GSO reply. A packet batch has capacity for this many segments per
     * packet.
     */
    private static final int MAX_SEGMENTS = 16;

    private static final int MAX_PACKET = 65_535;
    /** The maximum length of the IP and TCP headers of a data segment, in bytes. */
    static final int MAX_HEADERS = Ipv6Header.LENGTH + TcpHeader.LENGTH;

    private static final int TTL = 64;

    private StreamReply() {}

    /** Returns the maximum length of a reply packet for the given MTU, in bytes. */
    static int maxPacketLength(int mtu) {
        return Math.min(MAX_SEGMENTS * mtu, MAX_PACKET);
    }

    /** Returns the maximum payload of one reply, in bytes. */
    static int maxPayload(StreamConnection connection) {
        return Math.min(MAX_SEGMENTS * connection.maxSegment, MAX_PACKET - MAX_HEADERS);
    }

    static void replyWithSyn(PacketBatch batch, int index, StreamConnection connection, int mtu) {
        int segment = mtu - IpHeader.length(connection.peer) - TcpHeader.LENGTH;
        reply(batch, index, connection, TcpHeader.FLAG_SYN | TcpHeader.FLAG_ACK, 0, segment);
    }

    /**
     * Overwrites the received packet with a reply segment that carries the next {@code bytes} bytes of the queued DNS
     * response.
     */
    static void reply(PacketBatch batch, int index, StreamConnection connection, int flags, int bytes) {
        reply(batch, index, connection, flags, bytes, 0);
    }

    private static void reply(
            PacketBatch batch, int index, StreamConnection connection, int flags, int bytes, int segment) {
        int ip = batch.start(index);
        int length = write(batch.memory(), ip, connection, flags, bytes, segment);
        batch.resize(index, length);
        batch.setRewritten(index);
        complete(batch, index, ip + IpHeader.length(connection.peer), connection, bytes);
    }

    /**
     * Appends a segment to a batch, which must not be full.
     *
     * @return the index of the segment in the batch
     */
    static int append(PacketBatch batch, StreamConnection connection, int bytes) {
        int ip = batch.nextStart();
        int index = batch.append(write(batch.memory(), ip, connection, TcpHeader.FLAG_ACK, bytes, 0));
        complete(batch, index, ip + IpHeader.length(connection.peer), connection, bytes);
        return index;
    }

    /**
     * Writes a complete packet except for its TCP checksum.
     *
     * @param segment the MSS to advertise in a SYN, otherwise 0
     * @return the length of the packet, in bytes
     */
    private static int write(Memory memory, int ip, StreamConnection connection, int flags, int bytes, int segment) {
        int tcp = ip + IpHeader.length(connection.peer);
        int header = TcpHeader.LENGTH + (segment == 0 ? 0 : MSS_OPTION_LENGTH);
        // The SYN occupies the sequence number before the first data byte.
        int sequence = connection.nextSent() - ((flags & TcpHeader.FLAG_SYN) != 0 ? 1 : 0);
        connection.send(memory, tcp + header, bytes);
        writeTcp(
                memory,
                tcp,
                NameAnswer.PORT,
                connection.port,
                sequence,
                connection.nextReceived(),
                flags | (bytes > 0 ? TcpHeader.FLAG_PSH : 0),
                header,
                connection.receiveWindow());
        if (segment != 0) {
            memory.i32(tcp + TcpHeader.LENGTH, TcpHeader.OPTION_MSS << 24 | MSS_OPTION_LENGTH << 16 | segment);
        }
        IpHeader.write(memory, ip, header + bytes, TTL, IpProtocol.TCP, connection.gateway, connection.peer);
        return tcp + header + bytes - ip;
    }

    private static void complete(PacketBatch batch, int index, int tcp, StreamConnection connection, int bytes) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int tcpBytes = ip + batch.length(index) - tcp;
        batch.setTransport(index, IpProtocol.TCP, tcp);
        if (bytes > connection.maxSegment) {
            batch.setSegmentSize(index, connection.maxSegment);
            TcpHeader.setChecksum(
                    memory,
                    tcp,
                    InternetChecksum.partial(InternetChecksum.pseudoHeader(memory, ip, IpProtocol.TCP, tcpBytes)));
            batch.setChecksumPartial(index, tcp, tcp + TcpHeader.CHECKSUM);
        } else {
            setChecksum(memory, ip, tcp, tcpBytes);
        }
    }

    /**
     * Overwrites a TCP segment that matches no connection with a RST (RFC 9293 section 3.10.7.1). Returns whether a RST
     * was generated. A pure ACK gets no RST, because it may be the final ACK of a closed connection.
     */
    static boolean reset(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int tcp = batch.transport(index);
        int flags = TcpHeader.flags(memory, tcp);
        int carried = ip
                + batch.length(index)
                - tcp
                - TcpHeader.headerLength(memory, tcp)
                + ((flags & TcpHeader.FLAG_SYN) != 0 ? 1 : 0)
                + ((flags & TcpHeader.FLAG_FIN) != 0 ? 1 : 0);
        if ((flags & RST) != 0 || carried == 0) {
            return false;
        }
        boolean hasAcknowledgment = (flags & TcpHeader.FLAG_ACK) != 0;
        int sequence = hasAcknowledgment ? memory.i32(tcp + TcpHeader.ACKNOWLEDGMENT) : 0;
        int next = TcpHeader.sequence(memory, tcp) + carried;
        int port = memory.u16(tcp + TcpHeader.SOURCE_PORT);
        int localPort = memory.u16(tcp + TcpHeader.DESTINATION_PORT);
        writeTcp(memory, tcp, localPort, port, sequence, next, RST | TcpHeader.FLAG_ACK, TcpHeader.LENGTH, 0);
        IpAddress gateway = IpHeader.destination(memory, ip);
        IpAddress peer = IpHeader.source(memory, ip);
        IpHeader.write(memory, ip, TcpHeader.LENGTH, TTL, IpProtocol.TCP, gateway, peer);
        batch.resize(index, tcp + TcpHeader.LENGTH - ip);
        batch.setRewritten(index);
        setChecksum(memory, ip, tcp, TcpHeader.LENGTH);
        return true;
    }

    private static void writeTcp(
            Memory memory, int tcp, int from, int to, int sequence, int next, int flags, int header, int window) {
        memory.u16(tcp + TcpHeader.SOURCE_PORT, from);
        memory.u16(tcp + TcpHeader.DESTINATION_PORT, to);
        memory.i32(tcp + TcpHeader.SEQUENCE, sequence);
        memory.i32(tcp + TcpHeader.ACKNOWLEDGMENT, next);
        memory.i32(tcp + TcpHeader.DATA_OFFSET, header << 26 | flags << 16 | window);
        memory.i32(tcp + TcpHeader.CHECKSUM, 0);
    }

    private static void setChecksum(Memory memory, int ip, int tcp, int bytes) {
        TcpHeader.setChecksum(
                memory,
                tcp,
                InternetChecksum.finish(InternetChecksum.pseudoHeader(memory, ip, IpProtocol.TCP, bytes)
                        + InternetChecksum.sum(memory, tcp, bytes)));
    }
}
