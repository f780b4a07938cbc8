package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;

/**
 * Rewrites a packet in place into an ICMP error addressed to its sender. The packet must have passed {@link IpCheck}.
 * The original packet is truncated and quoted after the new headers.
 */
final class IcmpError {
    /** The maximum length of an ICMPv4 error (RFC 1812 section 4.3.2.3). */
    private static final int MAX_IPV4 = 576;
    /** The maximum length of an ICMPv6 error, which is the minimum IPv6 MTU (RFC 4443 section 3.2). */
    private static final int MAX_IPV6 = 1280;

    private static final int TTL = 64;

    private IcmpError() {}

    /**
     * Returns whether sending an ICMP error is forbidden because the packet is itself an ICMP error or a non-initial
     * fragment (RFC 1122 section 3.2.2, RFC 4443 section 2.4).
     */
    static boolean isForbidden(PacketBatch batch, int index) {
        return batch.transport(index) == PacketBatch.NO_TRANSPORT || isIcmpError(batch, index);
    }

    private static boolean isIcmpError(PacketBatch batch, int index) {
        int type = IcmpHeader.type(batch.memory(), batch.transport(index));
        return switch (batch.protocol(index)) {
            case IpProtocol.ICMP -> type != IcmpHeader.ECHO_REPLY && type != IcmpHeader.ECHO_REQUEST;
            case IpProtocol.ICMPV6 -> type < IcmpHeader.V6_FIRST_INFORMATIONAL;
            default -> false;
        };
    }

    /**
     * Rewrites an IPv4 packet into an ICMP error with the given type and code.
     *
     * @param rest the four bytes of the ICMP header that follow the checksum
     */
    static void replaceIpv4(PacketBatch batch, int index, int mtu, int from, int type, int code, int rest) {
        Memory memory = batch.memory();
        int sender = Ipv4Header.source(memory, batch.start(index));
        int headers = Ipv4Header.LENGTH + IcmpHeader.LENGTH;
        batch.resize(index, Math.min(batch.length(index), Math.min(MAX_IPV4, mtu) - headers));
        batch.setRewritten(index);
        batch.ensureHeadroom(index, headers + encapsulation(batch, index));
        int ip = batch.prepend(index, headers);
        int icmp = ip + Ipv4Header.LENGTH;
        int bytes = batch.length(index);
        Ipv4Header.write(memory, ip, bytes, TTL, IpProtocol.ICMP, from, sender);
        IcmpHeader.write(memory, icmp, type, code, rest);
        IcmpHeader.completeIpv4(memory, icmp, bytes - Ipv4Header.LENGTH);
        batch.setTransport(index, IpProtocol.ICMP, icmp);
    }

    /**
     * Rewrites an IPv6 packet into an ICMPv6 error with the given type and code.
     *
     * @param rest the four bytes of the ICMP header that follow the checksum
     */
    static void replaceIpv6(
            PacketBatch batch, int index, int mtu, long fromHigh, long fromLow, int type, int code, int rest) {
        Memory memory = batch.memory();
        long senderHigh = Ipv6Header.sourceHigh(memory, batch.start(index));
        long senderLow = Ipv6Header.sourceLow(memory, batch.start(index));
        int headers = Ipv6Header.LENGTH + IcmpHeader.LENGTH;
        batch.resize(index, Math.min(batch.length(index), Math.min(MAX_IPV6, mtu) - headers));
        batch.setRewritten(index);
        batch.ensureHeadroom(index, headers + encapsulation(batch, index));
        int ip = batch.prepend(index, headers);
        int icmp = ip + Ipv6Header.LENGTH;
        int payload = batch.length(index) - Ipv6Header.LENGTH;
        Ipv6Header.write(memory, ip, payload, IpProtocol.ICMPV6, TTL, fromHigh, fromLow, senderHigh, senderLow);
        IcmpHeader.write(memory, icmp, type, code, rest);
        IcmpHeader.completeIpv6(memory, ip, icmp, payload);
        batch.setTransport(index, IpProtocol.ICMPV6, icmp);
    }

    /** Returns the headroom needed to encapsulate the reply. The reply to an encrypted packet is also encrypted. */
    private static int encapsulation(PacketBatch batch, int index) {
        return VxlanEncap.OVERHEAD + (batch.isOpened(index) ? EspRoom.BEFORE : 0);
    }
}
