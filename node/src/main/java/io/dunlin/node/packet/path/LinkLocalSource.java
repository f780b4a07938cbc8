package io.dunlin.node.packet.path;

import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * Replaces the link-local source address of an IPv6 multicast packet with the endpoint's address. The node creates
 * devices without a link-local address, but the kernel adds a random one when a container engine moves the device, and
 * then prefers it for link-local groups. Other nodes could neither verify that address nor route replies to it. Does not
 * allocate.
 */
final class LinkLocalSource {
    private static final long LINK_LOCAL_PREFIX = 0xfe80L << 48;
    private static final int ICMP_CHECKSUM = 2;
    private static final int ADDRESS_BYTES = 16;

    private LinkLocalSource() {}

    /** Rewrites a packet that has passed {@link Segmenter#check}, if it is UDP or ICMPv6 from a link-local address. */
    static void replace(PacketBatch batch, int index, IpAddress address) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        boolean isUdp = batch.protocol(index) == IpProtocol.UDP;
        if (IpHeader.sourceHigh(memory, ip) != LINK_LOCAL_PREFIX
                || !isUdp && batch.protocol(index) != IpProtocol.ICMPV6) {
            return;
        }
        // The checksums of a GSO packet are computed later, and a later fragment has none.
        if (batch.isSuperPacket(index) || batch.transport(index) == PacketBatch.NO_TRANSPORT) {
            Ipv6Header.setSource(memory, ip, address.high(), address.low());
            return;
        }
        Segmenter.completeChecksum(batch, index);
        int before = InternetChecksum.partial(InternetChecksum.sum(memory, ip + Ipv6Header.SOURCE, ADDRESS_BYTES));
        Ipv6Header.setSource(memory, ip, address.high(), address.low());
        int after = InternetChecksum.partial(InternetChecksum.sum(memory, ip + Ipv6Header.SOURCE, ADDRESS_BYTES));
        int at = batch.transport(index) + (isUdp ? UdpHeader.CHECKSUM : ICMP_CHECKSUM);
        int checksum = InternetChecksum.update(memory.u16(at), before, after);
        memory.u16(at, checksum == 0 ? 0xffff : checksum);
    }
}
