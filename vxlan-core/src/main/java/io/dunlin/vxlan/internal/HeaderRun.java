package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.VxlanDecap;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.EthernetHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import io.dunlin.vxlan.wire.internal.VxlanHeader;

/**
 * A receive fast path for a run of packets, that is, consecutive datagrams with matching headers. Only the first packet
 * goes through {@link VxlanDecap}, {@link IpCheck} and the forwarding lookup; the others reuse the results. Bulk
 * traffic arrives as dozens of such packets at a time, and comparing headers costs a quarter as much as the full checks
 * (PathBenchmark).
 *
 * <p>Fields that vary between packets are still validated: lengths, the IPv4 header checksum and the TCP data offset. A
 * SYN never takes the fast path, because {@link MssClamp} must inspect it. Nor does a FIN or RST, because
 * connection tracking must see it.
 *
 * <p>Not thread-safe: each worker has its own instance.
 */
public final class HeaderRun {
    private static final int IP_OFFSET = VxlanHeader.LENGTH + EthernetHeader.LENGTH;
    private static final int CONTROL_FLAGS = TcpHeader.FLAG_SYN | TcpHeader.FLAG_FIN | TcpHeader.FLAG_RST;

    private int first = PacketBatch.NO_PACKET;
    private int firstIp;
    private int maxLength;

    /**
     * The cached pseudo-header checksum for a packet of {@link #partialChecksumLength} bytes. It is used to detect
     * partial (offloaded) checksums; see {@link PeerOffloads}. Caching is effective because consecutive packets of a
     * flow usually have the same length.
     */
    private int partialChecksum;

    private int partialChecksumLength;

    /** Creates an instance that matches no packet until {@link #begin} is called. */
    public HeaderRun() {}

    /**
     * Discards the reference packet, so that no packet matches until {@link #begin} is called again. Must be called at
     * least once before each batch.
     */
    public void end() {
        first = PacketBatch.NO_PACKET;
    }

    /**
     * Sets the reference packet for the fast path. The headers of subsequent datagrams are compared against it. The
     * reference must be a fully validated TCP or UDP packet that is forwarded unchanged to a local device. Passing any
     * other packet, such as a GSO packet, is equivalent to calling {@link #end}.
     */
    public void begin(PacketBatch batch, int index) {
        int ip = batch.start(index);
        boolean ipv4 = IpHeader.version(batch.memory(), ip) == 4;
        int protocol = batch.protocol(index);
        if ((protocol == IpProtocol.TCP || protocol == IpProtocol.UDP)
                && !batch.isSuperPacket(index)
                && batch.transport(index) == ip + (ipv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH)
                && !(ipv4 && Ipv4Header.isFragment(batch.memory(), ip))) {
            first = index;
            firstIp = ip;
            maxLength = batch.length(index);
            partialChecksumLength = 0;
        } else {
            end();
        }
    }

    /**
     * Returns whether a VXLAN datagram's headers match those of the reference packet passed to {@link #begin}. A
     * matching datagram is also decapsulated, with the same result as on the slow path. It then starts with its IP
     * header, and its transport header offset and flow hash are set. A partial checksum is marked as such (see
     * {@link PeerOffloads}).
     */
    public boolean goesOn(PacketBatch batch, int index) {
        if (first == PacketBatch.NO_PACKET
                || batch.isSuperPacket(index)
                // an unencrypted packet may be forged, so it must not be accepted merely because its headers match
                // those of an authenticated packet
                || !batch.cameAlike(index, first)
                || batch.peerLow(index) != batch.peerLow(first)
                || batch.peerHigh(index) != batch.peerHigh(first)) {
            return false;
        }
        Memory memory = batch.memory();
        int at = batch.start(index);
        int ip = at + IP_OFFSET;
        int bytes = batch.length(index) - IP_OFFSET;
        int ipHeader = batch.transport(first) - firstIp;
        int transport = ip + ipHeader;
        if (bytes > maxLength
                || bytes < ipHeader + UdpHeader.LENGTH
                || !VxlanHeader.areEqual(memory, firstIp - IP_OFFSET, at)
                || !EthernetHeader.areEqual(memory, firstIp - EthernetHeader.LENGTH, at + VxlanHeader.LENGTH)
                || UdpHeader.ports(memory, firstIp + ipHeader) != UdpHeader.ports(memory, transport)
                || !(ipHeader == Ipv4Header.LENGTH ? matchesIpv4(memory, ip, bytes) : matchesIpv6(memory, ip, bytes))
                || !(batch.protocol(first) == IpProtocol.TCP
                        ? isTcp(memory, transport, bytes - ipHeader)
                        : isUdp(memory, transport, bytes - ipHeader))) {
            return false;
        }
        batch.strip(index, IP_OFFSET);
        batch.setTransport(index, batch.protocol(first), transport);
        batch.setFlow(index, batch.flow(first));
        markPartialChecksum(batch, index, bytes);
        return true;
    }

    private void markPartialChecksum(PacketBatch batch, int index, int bytes) {
        if (bytes != partialChecksumLength) {
            partialChecksum = PeerOffloads.partialChecksum(batch, index);
            partialChecksumLength = bytes;
        }
        int at = PeerOffloads.checksumOffset(batch, index);
        if (batch.memory().u16(at) == partialChecksum) {
            batch.setChecksumPartial(index, batch.transport(index), at);
        }
    }

    private boolean matchesIpv4(Memory memory, int ip, int bytes) {
        return Ipv4Header.areAlike(memory, firstIp, ip)
                && Ipv4Header.totalLength(memory, ip) == bytes
                && Ipv4Header.isChecksumRight(memory, ip, Ipv4Header.LENGTH);
    }

    private boolean matchesIpv6(Memory memory, int ip, int bytes) {
        return Ipv6Header.areAlike(memory, firstIp, ip)
                && Ipv6Header.payloadLength(memory, ip) == bytes - Ipv6Header.LENGTH;
    }

    private static boolean isTcp(Memory memory, int tcp, int bytes) {
        if (!TcpHeader.checkLength(bytes) || (TcpHeader.flags(memory, tcp) & CONTROL_FLAGS) != 0) {
            return false;
        }
        int header = TcpHeader.headerLength(memory, tcp);
        return header >= TcpHeader.LENGTH && header <= bytes;
    }

    private static boolean isUdp(Memory memory, int udp, int bytes) {
        int length = UdpHeader.datagramLength(memory, udp);
        return length >= UdpHeader.LENGTH && length <= bytes;
    }
}
