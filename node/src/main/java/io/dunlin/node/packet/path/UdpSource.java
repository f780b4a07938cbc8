package io.dunlin.node.packet.path;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/** Replaces the source address of a UDP packet or fragment, and updates its checksums (RFC 1624). Does not allocate. */
final class UdpSource {
    private UdpSource() {}

    /** Rewrites a packet that has passed {@code IpCheck} to an address of the same IP version. */
    static void rewrite(PacketBatch batch, int index, IpAddress source) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int before = sumOfAddresses(memory, ip);
        if (source.isIpv4()) {
            Ipv4Header.setSource(memory, ip, source.lowInt());
        } else {
            Ipv6Header.setSource(memory, ip, source.high(), source.low());
        }
        int udp = batch.transport(index);
        if (udp == PacketBatch.NO_TRANSPORT) {
            return;
        }
        int after = sumOfAddresses(memory, ip);
        int checksum = UdpHeader.checksum(memory, udp);
        if (batch.isChecksumPartial(index)) { // A partial checksum is not complemented.
            UdpHeader.setChecksum(memory, udp, ~InternetChecksum.update(~checksum & 0xffff, before, after) & 0xffff);
        } else if (checksum != 0) { // Zero means "no checksum" (RFC 768).
            int updated = InternetChecksum.update(checksum, before, after);
            UdpHeader.setChecksum(memory, udp, updated == 0 ? 0xffff : updated);
        }
    }

    private static int sumOfAddresses(Memory memory, int ip) {
        return ~InternetChecksum.finish(InternetChecksum.pseudoHeader(memory, ip, IpProtocol.UDP, 0)) & 0xffff;
    }
}
