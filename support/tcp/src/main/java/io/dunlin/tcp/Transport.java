package io.dunlin.tcp;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;

/** Locates the transport header of an IP packet. */
final class Transport {
    private Transport() {}

    /** Returns the offset of the transport header, or 0 if the packet is malformed or a fragment. */
    static int headerOffset(Memory packet, int bytes) {
        return headerOffset(packet, 0, bytes);
    }

    /**
     * Returns the offset of the transport header relative to the IP header at {@code ip}, or 0 if the packet is
     * malformed or a fragment.
     */
    static int headerOffset(Memory packet, int ip, int bytes) {
        int version = bytes == 0 ? 0 : IpHeader.version(packet, ip);
        if (version == 4 && Ipv4Header.checkLength(bytes)) {
            int header = Ipv4Header.headerLength(packet, ip);
            boolean isWhole = header >= Ipv4Header.LENGTH
                    && Ipv4Header.totalLength(packet, ip) == bytes
                    && header <= bytes
                    && !Ipv4Header.isFragment(packet, ip);
            return isWhole ? header : 0;
        }
        return version == 6
                        && Ipv6Header.checkLength(bytes)
                        && Ipv6Header.LENGTH + Ipv6Header.payloadLength(packet, ip) == bytes
                ? Ipv6Header.LENGTH
                : 0;
    }

    /**
     * Returns the TCP header offset of a packet, or 0 if it has no TCP header. The packet may be
     * {@linkplain PacketBatch#join coalesced}.
     */
    static int ofTcp(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        if (batch.next(index) != PacketBatch.NO_PACKET) {
            return batch.protocol(index) == IpProtocol.TCP ? batch.transport(index) : 0;
        }
        int headerOffset = headerOffset(memory, ip, batch.length(index));
        return headerOffset > 0 && protocol(memory, ip) == IpProtocol.TCP ? ip + headerOffset : 0;
    }

    /** Returns the packet's protocol number; see {@link io.dunlin.vxlan.wire.IpProtocol}. */
    static int protocol(Memory packet, int ip) {
        return IpHeader.version(packet, ip) == 4 ? Ipv4Header.protocol(packet, ip) : Ipv6Header.nextHeader(packet, ip);
    }
}
