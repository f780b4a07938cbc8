package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;

/**
 * Rewrites an ICMP echo request for one of the node's own addresses into an echo reply, in place (RFC 792, RFC 4443
 * section 4).
 */
public final class EchoAnswer {
    private static final int TTL = 64;

    private EchoAnswer() {}

    /**
     * Rewrites an echo request into its reply. The packet must have passed {@link IpCheck}.
     *
     * @return true if the packet has become a reply, to be sent back to its source; false if it was not a valid,
     *     unfragmented echo request
     */
    public static boolean answer(PacketBatch batch, int index) {
        return IpHeader.version(batch.memory(), batch.start(index)) == 4
                ? answerIpv4(batch, index)
                : answerIpv6(batch, index);
    }

    private static boolean answerIpv4(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int icmp = batch.transport(index);
        boolean isUnfragmented = !Ipv4Header.isFragment(memory, ip);
        if (batch.protocol(index) != IpProtocol.ICMP
                || !isUnfragmented
                || IcmpHeader.type(memory, icmp) != IcmpHeader.ECHO_REQUEST
                || IcmpHeader.code(memory, icmp) != 0
                || !IcmpHeader.isChecksumRightIpv4(memory, icmp, batch.start(index) + batch.length(index) - icmp)) {
            return false;
        }
        Ipv4Header.swapAddresses(memory, ip);
        Ipv4Header.setTtl(memory, ip, TTL);
        IcmpHeader.setType(memory, icmp, IcmpHeader.ECHO_REPLY);
        return true;
    }

    private static boolean answerIpv6(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int icmp = batch.transport(index);
        boolean isUnfragmented =
                icmp == ip + Ipv6Header.LENGTH; // an IPv6 packet without extension headers cannot be a fragment
        if (batch.protocol(index) != IpProtocol.ICMPV6
                || !isUnfragmented
                || IcmpHeader.type(memory, icmp) != IcmpHeader.V6_ECHO_REQUEST
                || IcmpHeader.code(memory, icmp) != 0
                || !IcmpHeader.isChecksumRightIpv6(memory, ip, icmp, batch.length(index) - Ipv6Header.LENGTH)) {
            return false;
        }
        Ipv6Header.swapAddresses(memory, ip);
        Ipv6Header.setHopLimit(memory, ip, TTL);
        IcmpHeader.setType(memory, icmp, IcmpHeader.V6_ECHO_REPLY);
        return true;
    }
}
