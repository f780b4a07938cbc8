package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;

/**
 * Rewrites a packet that exceeds the inner MTU into an ICMP error for its sender, in place: "fragmentation needed" with
 * the MTU (RFC 792, RFC 1191) or "packet too big" (RFC 4443 section 3.2). The original packet is truncated and quoted
 * after the new headers.
 *
 * <p>The node never fragments packets. It sends the error even if the DF flag is clear, so that the sender learns the
 * MTU.
 */
public final class TooBigAnswer {
    private TooBigAnswer() {}

    /**
     * Replies to a local endpoint's packet, using the network's gateway address as the source. The packet must have
     * passed {@link IpCheck}.
     *
     * @return true if the packet has become an ICMP error, to be sent back to its source; false, with the packet
     *     unchanged, if an error is forbidden (RFC 1122 section 3.2.2, RFC 4443 section 2.4) or the network has no
     *     gateway address
     */
    public static boolean answer(PacketBatch batch, int index, ForwardingTable.Network network) {
        return answer(batch, index, network, network.mtu());
    }

    /**
     * Rewrites a local endpoint's oversized packet into an ICMP error that reports the path MTU. Use this overload when
     * the path MTU to the destination is lower than the network's MTU.
     *
     * @param mtu the maximum inner packet size for that destination, in bytes
     */
    public static boolean answer(PacketBatch batch, int index, ForwardingTable.Network network, int mtu) {
        if (IcmpError.isForbidden(batch, index)) {
            return false;
        }
        boolean ipv4 = IpHeader.version(batch.memory(), batch.start(index)) == 4;
        IpAddress from = ipv4 ? network.gatewayIpv4() : network.gatewayIpv6();
        if (from == null) {
            return false;
        }
        if (ipv4) {
            answerIpv4(batch, index, mtu, from.lowInt());
        } else {
            answerIpv6(batch, index, mtu, from.high(), from.low());
        }
        return true;
    }

    /**
     * Rewrites an oversized packet from a remote endpoint into an ICMP error. The error uses the original destination
     * address as its source. The gateway address cannot be used: it is local to each node, so nodes drop tunneled
     * packets with that source address. The original destination address passes the remote node's source address
     * validation, because that node routes the address to this VTEP.
     *
     * @return the same result as {@link #answer}
     */
    public static boolean answerAsDestination(PacketBatch batch, int index, int mtu) {
        if (IcmpError.isForbidden(batch, index)) {
            return false;
        }
        Memory memory = batch.memory();
        int ip = batch.start(index);
        if (IpHeader.version(memory, ip) == 4) {
            answerIpv4(batch, index, mtu, Ipv4Header.destination(memory, ip));
        } else {
            answerIpv6(
                    batch, index, mtu, Ipv6Header.destinationHigh(memory, ip), Ipv6Header.destinationLow(memory, ip));
        }
        return true;
    }

    private static void answerIpv4(PacketBatch batch, int index, int mtu, int from) {
        IcmpError.replaceIpv4(batch, index, mtu, from, IcmpHeader.UNREACHABLE, IcmpHeader.FRAGMENTATION_NEEDED, mtu);
    }

    private static void answerIpv6(PacketBatch batch, int index, int mtu, long fromHigh, long fromLow) {
        IcmpError.replaceIpv6(batch, index, mtu, fromHigh, fromLow, IcmpHeader.V6_TOO_BIG, 0, mtu);
    }
}
