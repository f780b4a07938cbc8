package io.dunlin.vxlan;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.EthernetHeader;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Ipv4Header;
import io.dunlin.vxlan.wire.Ipv6Header;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.TcpHeader;
import io.dunlin.vxlan.wire.UdpHeader;
import io.dunlin.vxlan.wire.VxlanHeader;

/**
 * Recognizes datagrams whose headers match those of an earlier datagram, so that the results of {@link VxlanDecap},
 * {@link IpCheck} and the forwarding lookup can be reused. Bulk traffic arrives in runs of dozens of packets, and the
 * comparison costs a quarter of the full checks (PathBenchmark).
 *
 * <p>Fields that vary between packets are still validated: lengths, the IPv4 header checksum and the TCP data offset. A
 * SYN never continues a run, because {@link MssClamp} must inspect it.
 */
public final class HeaderRun {
    private static final int BEFORE_IP = VxlanHeader.LENGTH + EthernetHeader.LENGTH;

    private int first = PacketBatch.NO_PACKET;
    private int firstIp;
    private int maxLength;

    /**
     * The partial checksum that {@link PeerOffloads} expects in a packet of {@link #unfinishedLength} bytes. Cached
     * because most packets in a run have the same length.
     */
    private int unfinished;

    private int unfinishedLength;

    /** Creates an instance with no active run. */
    public HeaderRun() {}

    /** Ends the current run, if any. Must be called at least once before each batch. */
    public void end() {
        first = PacketBatch.NO_PACKET;
    }

    /**
     * Starts a run with a TCP or UDP packet that passed all stages and is forwarded unchanged to a local device. Any
     * other packet, such as a GSO packet, ends the run.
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
            unfinishedLength = 0;
        } else {
            end();
        }
    }

    /**
     * Returns whether a datagram that starts with its VXLAN header continues the run. If so, the packet is left as the
     * regular stages would leave it: it starts with its IP header, its transport header and flow hash are set, and a
     * partial checksum is marked as by {@link PeerOffloads}.
     */
    public boolean goesOn(PacketBatch batch, int index) {
        if (first == PacketBatch.NO_PACKET
                || batch.isSuperPacket(index)
                || !batch.cameAlike(index, first) // a forged packet must not inherit the checks of an authentic one
                || batch.peerLow(index) != batch.peerLow(first)
                || batch.peerHigh(index) != batch.peerHigh(first)) {
            return false;
        }
        Memory memory = batch.memory();
        int at = batch.start(index);
        int ip = at + BEFORE_IP;
        int bytes = batch.length(index) - BEFORE_IP;
        int ipHeader = batch.transport(first) - firstIp;
        int transport = ip + ipHeader;
        if (bytes > maxLength
                || bytes < ipHeader + UdpHeader.LENGTH
                || !VxlanHeader.areEqual(memory, firstIp - BEFORE_IP, at)
                || !EthernetHeader.areEqual(memory, firstIp - EthernetHeader.LENGTH, at + VxlanHeader.LENGTH)
                || UdpHeader.ports(memory, firstIp + ipHeader) != UdpHeader.ports(memory, transport)
                || !(ipHeader == Ipv4Header.LENGTH ? repeatsIpv4(memory, ip, bytes) : repeatsIpv6(memory, ip, bytes))
                || !(batch.protocol(first) == IpProtocol.TCP
                        ? isTcp(memory, transport, bytes - ipHeader)
                        : isUdp(memory, transport, bytes - ipHeader))) {
            return false;
        }
        batch.strip(index, BEFORE_IP);
        batch.setTransport(index, batch.protocol(first), transport);
        batch.setFlow(index, batch.flow(first));
        markUnfinished(batch, index, bytes);
        return true;
    }

    private void markUnfinished(PacketBatch batch, int index, int bytes) {
        if (bytes != unfinishedLength) {
            unfinished = PeerOffloads.unfinished(batch, index);
            unfinishedLength = bytes;
        }
        int at = PeerOffloads.checksumAt(batch, index);
        if (batch.memory().u16(at) == unfinished) {
            batch.setChecksumPartial(index, batch.transport(index), at);
        }
    }

    private boolean repeatsIpv4(Memory memory, int ip, int bytes) {
        return Ipv4Header.areAlike(memory, firstIp, ip)
                && Ipv4Header.totalLength(memory, ip) == bytes
                && Ipv4Header.isChecksumRight(memory, ip, Ipv4Header.LENGTH);
    }

    private boolean repeatsIpv6(Memory memory, int ip, int bytes) {
        return Ipv6Header.areAlike(memory, firstIp, ip)
                && Ipv6Header.payloadLength(memory, ip) == bytes - Ipv6Header.LENGTH;
    }

    private static boolean isTcp(Memory memory, int tcp, int bytes) {
        if (!TcpHeader.checkLength(bytes) || (TcpHeader.flags(memory, tcp) & TcpHeader.FLAG_SYN) != 0) {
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
