package io.dunlin.lb;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;

/** Builds TCP RSTs (RFC 9293 section 3.10.7.1), and copies of SYNs. */
final class TcpSegments {
    private static final int TTL = 64;

    private TcpSegments() {}

    /**
     * Overwrites a TCP packet in place with a RST addressed to its sender. The packet must have passed {@code IpCheck}.
     *
     * @param packet the packet's five-tuple
     * @param answer receives the RST's five-tuple
     * @return false if the packet is itself a RST, which is never answered; the packet is then unchanged
     */
    static boolean answerWithReset(PacketBatch batch, int index, FiveTuple packet, FiveTuple answer) {
        Memory memory = batch.memory();
        int tcp = packet.transport;
        int flags = TcpHeader.flags(memory, tcp);
        if ((flags & TcpHeader.FLAG_RST) != 0) {
            return false;
        }
        boolean acknowledges = (flags & TcpHeader.FLAG_ACK) != 0;
        int sequence = acknowledges ? TcpHeader.acknowledgment(memory, tcp) : 0;
        int acknowledgment = acknowledges ? 0 : endOf(batch, index, tcp);
        answer.setReverseOf(packet);
        batch.resize(index, headers(answer.addresses));
        batch.setRewritten(index);
        int reset = acknowledges ? TcpHeader.FLAG_RST : TcpHeader.FLAG_RST | TcpHeader.FLAG_ACK;
        int at = write(memory, batch.start(index), answer, sequence, acknowledgment, reset);
        batch.setTransport(index, IpProtocol.TCP, at);
        return true;
    }

    /**
     * Returns the sequence number just past the end of a TCP segment or GSO packet, counting the payload, SYN and FIN.
     */
    static int endOf(PacketBatch batch, int index, int tcp) {
        Memory memory = batch.memory();
        int flags = TcpHeader.flags(memory, tcp);
        int payload = batch.totalLength(index) - (tcp - batch.start(index)) - TcpHeader.headerLength(memory, tcp);
        return TcpHeader.sequence(memory, tcp)
                + payload
                + ((flags & TcpHeader.FLAG_SYN) != 0 ? 1 : 0)
                + ((flags & TcpHeader.FLAG_FIN) != 0 ? 1 : 0);
    }

    /**
     * Appends a RST with the given tuple to a batch, which must not be full.
     *
     * @return the index of the RST in the batch
     */
    static int appendReset(PacketBatch batch, FiveTuple tuple, int sequence, int acknowledgment) {
        int reset = TcpHeader.FLAG_RST | TcpHeader.FLAG_ACK;
        int tcp = write(batch.memory(), batch.nextStart(), tuple, sequence, acknowledgment, reset);
        int index = batch.append(headers(tuple.addresses));
        batch.setTransport(index, IpProtocol.TCP, tcp);
        return index;
    }

    /** Like {@link #appendReset}, for a SYN without data whose header is a marked copy of the given one. */
    static int appendCopy(PacketBatch batch, FiveTuple tuple, byte[] header, int length) {
        Memory memory = batch.memory();
        int ip = batch.nextStart();
        int tcp = writeIp(memory, ip, tuple.addresses, length);
        memory.put(tcp, header, 0, length);
        memory.u16(tcp, tuple.sourcePort);
        memory.u16(tcp + TcpHeader.DESTINATION_PORT, tuple.destinationPort);
        memory.u16(tcp + TcpHeader.URGENT_POINTER, Redispatcher.COPIED_SYN);
        writeChecksum(memory, ip, tcp, length);
        int index = batch.append(tcp + length - ip);
        batch.setTransport(index, IpProtocol.TCP, tcp);
        return index;
    }

    /** Turns a RST without data that refuses a SYN into an ACK that does not acknowledge it. Other segments stay as they are. */
    static void refusalToChallenge(PacketBatch batch, int index, FiveTuple packet) {
        Memory memory = batch.memory();
        int tcp = packet.transport;
        if ((TcpHeader.flags(memory, tcp) & TcpHeader.FLAG_RST) != 0) {
            int initial = TcpHeader.acknowledgment(memory, tcp) - 1;
            batch.resize(index, headers(packet.addresses));
            batch.setRewritten(index);
            packet.transport = write(memory, batch.start(index), packet, 0, initial, TcpHeader.FLAG_ACK);
            batch.setTransport(index, IpProtocol.TCP, packet.transport);
        }
    }

    private static int headers(Addresses addresses) {
        boolean ipv4 = IpAddress.isIpv4(addresses.sourceHigh, addresses.sourceLow);
        return (ipv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH) + TcpHeader.LENGTH;
    }

    private static int write(Memory memory, int ip, FiveTuple tuple, int sequence, int acknowledgment, int flags) {
        int tcp = writeIp(memory, ip, tuple.addresses, TcpHeader.LENGTH);
        TcpHeader.write(memory, tcp, tuple.sourcePort, tuple.destinationPort, sequence, acknowledgment, flags);
        writeChecksum(memory, ip, tcp, TcpHeader.LENGTH);
        return tcp;
    }

    private static void writeChecksum(Memory memory, int ip, int tcp, int length) {
        TcpHeader.setChecksum(memory, tcp, 0);
        long pseudo = InternetChecksum.pseudoHeader(memory, ip, IpProtocol.TCP, length);
        TcpHeader.setChecksum(memory, tcp, InternetChecksum.finish(pseudo + InternetChecksum.sum(memory, tcp, length)));
    }

    /** Returns the offset of the TCP header. */
    private static int writeIp(Memory memory, int ip, Addresses addresses, int length) {
        int tcp;
        if (IpAddress.isIpv4(addresses.sourceHigh, addresses.sourceLow)) {
            int bytes = Ipv4Header.LENGTH + length;
            int from = (int) addresses.sourceLow;
            Ipv4Header.write(memory, ip, bytes, TTL, IpProtocol.TCP, from, (int) addresses.destinationLow);
            tcp = ip + Ipv4Header.LENGTH;
        } else {
            Ipv6Header.write(
                    memory,
                    ip,
                    length,
                    IpProtocol.TCP,
                    TTL,
                    addresses.sourceHigh,
                    addresses.sourceLow,
                    addresses.destinationHigh,
                    addresses.destinationLow);
            tcp = ip + Ipv6Header.LENGTH;
        }
        return tcp;
    }
}
