package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * Sends the segments of a GSO packet individually after a device has rejected the whole packet. Some Linux releases
 * (6.6.44 and 6.10.3) reject valid GSO packets, and the maximum number of datagrams per GSO packet varies between
 * releases.
 */
public final class SinglePackets {
    private static final int LAST_SEGMENT_FLAGS = TcpHeader.FLAG_PSH | TcpHeader.FLAG_FIN;

    /** A placeholder for the length in the pseudo-header sum; each packet adds its own length later. */
    private static final int LENGTH_PLACEHOLDER = 0;

    private SinglePackets() {}

    /**
     * Resends a packet that the device dropped, one segment at a time. Segments that are dropped again are not retried.
     */
    public static void send(PacketBatch batch, int index, PacketDevice device) {
        batch.revive(index);
        if (batch.next(index) == PacketBatch.NO_PACKET) {
            Segmenter.cut(batch, index, 0);
            device.send(batch, index, index + 1);
        } else {
            sendSegments(batch, index, device);
        }
    }

    /**
     * Splits a GRO packet back into its segments and sends them individually. Each segment's headers are rebuilt in
     * place from those of the first segment, with updated lengths, sequence numbers, IP identifications and checksums.
     */
    private static void sendSegments(PacketBatch batch, int index, PacketDevice device) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int beforeTransport = batch.transport(index) - ip;
        int headers = Segmenter.headers(batch, index);
        int protocol = batch.protocol(index);
        boolean tcp = protocol == IpProtocol.TCP;
        boolean ipv4 = IpHeader.version(memory, ip) == 4;
        int identification = ipv4 ? Ipv4Header.identification(memory, ip) : 0;
        int sequence = tcp ? TcpHeader.sequence(memory, ip + beforeTransport) : 0;
        int flags = tcp ? TcpHeader.flags(memory, ip + beforeTransport) : 0;
        int part = index;
        while (part != PacketBatch.NO_PACKET) {
            int next = batch.detach(part);
            if (part != index) {
                int at = batch.prepend(part, headers);
                memory.copy(ip, at, headers);
                batch.setTransport(part, protocol, at + beforeTransport);
            }
            int at = batch.start(part);
            int transport = at + beforeTransport;
            int bytes = batch.length(part) - beforeTransport;
            if (ipv4) {
                long shared = Ipv4Header.sumOfShared(memory, at, beforeTransport);
                Ipv4Header.setOwn(memory, at, batch.length(part), identification++ & 0xffff, shared);
            } else {
                Ipv6Header.setPayloadLength(memory, at, bytes);
            }
            int payload = batch.length(part) - headers;
            long sum = InternetChecksum.pseudoHeader(memory, at, protocol, LENGTH_PLACEHOLDER)
                    + InternetChecksum.word(bytes)
                    + InternetChecksum.sum(memory, at + headers, payload);
            if (tcp) {
                sum += TcpHeader.sumOfShared(memory, transport, bytes - payload);
                boolean isLast = next == PacketBatch.NO_PACKET;
                TcpHeader.setOwn(memory, transport, sequence, isLast ? flags : flags & ~LAST_SEGMENT_FLAGS, sum);
                sequence += payload;
            } else {
                UdpHeader.setDatagramLength(memory, transport, bytes);
                int checksum = InternetChecksum.finish(
                        sum + UdpHeader.sumOfPorts(memory, transport) + InternetChecksum.word(bytes));
                UdpHeader.setChecksum(memory, transport, checksum == 0 ? 0xffff : checksum);
            }
            device.send(batch, part, part + 1);
            part = next;
        }
    }
}
