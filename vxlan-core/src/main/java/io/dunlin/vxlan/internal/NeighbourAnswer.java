package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.ArpMessage;
import io.dunlin.vxlan.wire.internal.EthernetHeader;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.NeighbourMessage;
import org.jspecify.annotations.Nullable;

/**
 * An ARP and neighbor discovery proxy for local endpoints. It replies in place to ARP requests (RFC 826) and neighbor
 * solicitations (RFC 4861) from other VTEPs, which lets a standard VXLAN device act as a peer. No addresses are learned
 * from these messages, and nothing is flooded.
 */
public final class NeighbourAnswer {
    private static final int HOP_LIMIT = 255;
    private static final long ALL_NODES_HIGH = 0xff02_0000_0000_0000L;
    private static final long ALL_NODES_LOW = 1;
    /** Bits 64 to 103 of the solicited-node prefix ff02::1:ff00:0/104 (RFC 4291 section 2.7.1). */
    private static final long SOLICITED_NODE_PREFIX = 0x1ff;

    private static final long ALL_NODES_MAC = 0x3333_0000_0001L;

    private NeighbourAnswer() {}

    /**
     * Rewrites an ARP request into an ARP reply, in place.
     *
     * @return null if the packet has become an encapsulated reply for the originating VTEP; otherwise the reason to
     *     drop it
     */
    public static @Nullable DropReason answerArp(
            PacketBatch batch, int index, ForwardingTable table, int vni, long sourceMac) {
        Memory memory = batch.memory();
        int arp = batch.start(index);
        if (!ArpMessage.checkLength(batch.length(index))
                || !ArpMessage.isIpv4OverEthernet(memory, arp)
                || ArpMessage.senderMac(memory, arp) != sourceMac) {
            return DropReason.ARP_MALFORMED;
        }
        int target = ArpMessage.targetIpv4(memory, arp);
        if (ArpMessage.operation(memory, arp) != ArpMessage.REQUEST
                || !(table.route(vni, 0, IpAddress.IPV4_PREFIX | Integer.toUnsignedLong(target))
                        instanceof Route.Local local)) {
            return DropReason.ARP_UNANSWERED;
        }
        int sender = ArpMessage.senderIpv4(memory, arp);
        long mac = macOf(local, target);
        ArpMessage.write(memory, arp, ArpMessage.REPLY, mac, target, sourceMac, sender);
        batch.resize(index, ArpMessage.LENGTH);
        VxlanEncap.encap(batch, index, vni, mac, sourceMac, EthernetHeader.TYPE_ARP);
        return null;
    }

    /**
     * Returns whether the IPv6 packet is a neighbor discovery message. Such messages must be passed to
     * {@link #answerNeighbour} instead of being delivered to an endpoint.
     */
    public static boolean isNeighbourDiscovery(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        return batch.length(index) > Ipv6Header.LENGTH
                && Ipv6Header.nextHeader(memory, ip) == IpProtocol.ICMPV6
                && IpCheck.isNeighbourDiscovery(IcmpHeader.type(memory, ip + Ipv6Header.LENGTH));
    }

    /**
     * Rewrites a neighbor solicitation into a neighbor advertisement.
     *
     * @return null if the packet has become an encapsulated reply for the originating VTEP; otherwise the reason to
     *     drop it
     */
    public static @Nullable DropReason answerNeighbour(
            PacketBatch batch, int index, ForwardingTable table, int vni, long sourceMac) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int icmp = ip + Ipv6Header.LENGTH;
        int bytes = Ipv6Header.payloadLength(memory, ip);
        if (IcmpHeader.type(memory, icmp) != IcmpHeader.V6_NEIGHBOUR_SOLICITATION) {
            return DropReason.ND_UNANSWERED; // usually a router solicitation
        }
        // Validate as in RFC 4861 section 7.1.1. A hop limit of 255 proves that no router forwarded the packet.
        if (bytes > batch.length(index) - Ipv6Header.LENGTH
                || !NeighbourMessage.checkLength(bytes)
                || Ipv6Header.hopLimit(memory, ip) != HOP_LIMIT
                || IcmpHeader.code(memory, icmp) != 0
                || !IcmpHeader.isChecksumRightIpv6(memory, ip, icmp, bytes)) {
            return DropReason.ND_MALFORMED;
        }
        long sourceHigh = Ipv6Header.sourceHigh(memory, ip);
        long sourceLow = Ipv6Header.sourceLow(memory, ip);
        // An unspecified source address means duplicate address detection (RFC 4862 section 5.4). The reply is
        // addressed to the all-nodes multicast group, but is tunneled only to the requesting VTEP.
        boolean probe = sourceHigh == 0 && sourceLow == 0;
        if (!NeighbourMessage.areOptionsRight(memory, icmp, bytes)
                || sourceHigh >>> 56 == 0xff
                || probe && !isProbeValid(memory, ip, icmp, bytes)) {
            return DropReason.ND_MALFORMED;
        }
        long targetHigh = NeighbourMessage.targetHigh(memory, icmp);
        long targetLow = NeighbourMessage.targetLow(memory, icmp);
        if (IpAddress.isIpv4(targetHigh, targetLow)
                || !(table.route(vni, targetHigh, targetLow) instanceof Route.Local local)) {
            return DropReason.ND_UNANSWERED;
        }
        // reserve space for the ESP trailer if the reply will be encrypted
        int tailroom = batch.isOpened(index) ? EspRoom.MAX_BEHIND : 0;
        if (!batch.hasRoom(index, Ipv6Header.LENGTH + NeighbourMessage.LENGTH_WITH_MAC + tailroom)) {
            // the advertisement is longer than the solicitation and would overwrite the next datagram in the buffer
            return DropReason.ND_UNANSWERED;
        }
        int flags = NeighbourMessage.FLAG_OVERRIDE | (probe ? 0 : NeighbourMessage.FLAG_SOLICITED);
        Ipv6Header.write(
                memory,
                ip,
                NeighbourMessage.LENGTH_WITH_MAC,
                IpProtocol.ICMPV6,
                HOP_LIMIT,
                targetHigh,
                targetLow,
                probe ? ALL_NODES_HIGH : sourceHigh,
                probe ? ALL_NODES_LOW : sourceLow);
        long mac = macOf(local, targetLow);
        NeighbourMessage.writeAdvertisement(memory, icmp, flags, targetHigh, targetLow, mac);
        IcmpHeader.completeIpv6(memory, ip, icmp, NeighbourMessage.LENGTH_WITH_MAC);
        batch.resize(index, Ipv6Header.LENGTH + NeighbourMessage.LENGTH_WITH_MAC);
        VxlanEncap.encap(batch, index, vni, mac, probe ? ALL_NODES_MAC : sourceMac, EthernetHeader.TYPE_IPV6);
        return null;
    }

    /**
     * Returns whether a duplicate address detection probe is valid. It must be addressed to a solicited-node multicast
     * address and must have no source link-layer address option (RFC 4861 section 7.1.1).
     */
    private static boolean isProbeValid(Memory memory, int ip, int icmp, int bytes) {
        return Ipv6Header.destinationHigh(memory, ip) == ALL_NODES_HIGH
                && Ipv6Header.destinationLow(memory, ip) >>> 24 == SOLICITED_NODE_PREFIX
                && !NeighbourMessage.hasOption(memory, icmp, bytes, NeighbourMessage.OPTION_SOURCE_MAC);
    }

    /** Only static peers ask, and their forwarding entries have the MAC address that is derived from the IP address. */
    private static long macOf(Route.Local local, long addressLow) {
        return MacAddress.isOfIdentity(local.mac()) ? MacAddress.ofEndpoint(addressLow) : local.mac();
    }
}
