package io.dunlin.lb.dns.internal;

import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.Zone;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * Answers DNS queries that are sent over UDP to port 53 of the gateway address. The query packet is overwritten in
 * place with the response. Packets must have passed {@code IpCheck}. Allocation-free.
 */
public final class NameAnswer {
    /** The DNS port. */
    public static final int PORT = 53;

    private static final int TTL = 64;

    /** The result of processing a packet. */
    public enum Outcome {
        /** The packet was replaced by the response; return it to the sender. */
        ANSWERED,
        /**
         * The packet is a DNS query for an external name, and was left unchanged. Use {@link UpstreamQuery#of} to
         * forward it upstream.
         */
        ASK_UPSTREAM,
        /** The packet is unchanged, because it is not a query, is fragmented or has a bad checksum. */
        NO_QUERY
    }

    private NameAnswer() {}

    /**
     * Answers the packet if it is a DNS query.
     *
     * @param mtu the maximum length of the response including its headers, at least 576 bytes
     * @param zone the DNS zone of the packet's network
     */
    public static Outcome answer(PacketBatch batch, int index, int mtu, DnsResponder responder, Zone zone) {
        if (!isQuery(batch, index) || !batch.hasRoom(index, mtu)) {
            return Outcome.NO_QUERY;
        }
        Memory memory = batch.memory();
        int udp = batch.transport(index);
        int message = udp + UdpHeader.LENGTH;
        int headers = message - batch.start(index);
        int length = UdpHeader.datagramLength(memory, udp) - UdpHeader.LENGTH;
        int answer = responder.answerDatagram(memory, message, length, mtu - headers, zone);
        if (answer == DnsResponder.ASK_UPSTREAM) {
            return Outcome.ASK_UPSTREAM;
        }
        if (answer == DnsResponder.NO_ANSWER) {
            return Outcome.NO_QUERY;
        }
        batch.resize(index, headers + answer);
        batch.setRewritten(index);
        rewriteAsReply(memory, batch.start(index), udp, answer);
        return Outcome.ANSWERED;
    }

    private static boolean isQuery(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int udp = batch.transport(index);
        if (udp == PacketBatch.NO_TRANSPORT
                || batch.protocol(index) != IpProtocol.UDP
                || UdpHeader.destinationPort(memory, udp) != PORT
                || UdpHeader.sourcePort(memory, udp) == 0
                || batch.isSuperPacket(index)) {
            return false;
        }
        // Resolvers use neither IPv4 options nor IPv6 extension headers. Rejecting extension headers also excludes IPv6
        // fragments.
        boolean isWhole = IpHeader.version(memory, ip) == 4
                ? udp == ip + Ipv4Header.LENGTH && !Ipv4Header.isFragment(memory, ip)
                : udp == ip + Ipv6Header.LENGTH;
        return isWhole && (batch.isChecksumPartial(index) || isChecksumValid(memory, ip, udp));
    }

    private static boolean isChecksumValid(Memory memory, int ip, int udp) {
        if (UdpHeader.checksum(memory, udp) == 0) {
            return IpHeader.version(memory, ip) == 4; // The UDP checksum is mandatory in IPv6 (RFC 8200 section 8.1).
        }
        int bytes = UdpHeader.datagramLength(memory, udp);
        return InternetChecksum.isRight(InternetChecksum.pseudoHeader(memory, ip, IpProtocol.UDP, bytes)
                + InternetChecksum.sum(memory, udp, bytes));
    }

    private static void rewriteAsReply(Memory memory, int ip, int udp, int messageBytes) {
        int bytes = UdpHeader.LENGTH + messageBytes;
        if (IpHeader.version(memory, ip) == 4) {
            Ipv4Header.swapAddresses(memory, ip);
            Ipv4Header.setTtl(memory, ip, TTL);
            Ipv4Header.setTotalLength(memory, ip, udp - ip + bytes);
        } else {
            Ipv6Header.swapAddresses(memory, ip);
            Ipv6Header.setHopLimit(memory, ip, TTL);
            Ipv6Header.setPayloadLength(memory, ip, bytes);
        }
        int clientPort = UdpHeader.sourcePort(memory, udp);
        UdpHeader.writeUnsummed(memory, udp, PORT, clientPort, bytes);
        setChecksum(memory, ip, udp, bytes);
    }

    /** Computes and sets the checksum of a UDP packet whose checksum field is zero. */
    static void setChecksum(Memory memory, int ip, int udp, int bytes) {
        int checksum = InternetChecksum.finish(InternetChecksum.pseudoHeader(memory, ip, IpProtocol.UDP, bytes)
                + InternetChecksum.sum(memory, udp, bytes));
        UdpHeader.setChecksum(memory, udp, checksum == 0 ? 0xffff : checksum); // Zero means "no checksum" (RFC 768).
    }
}
