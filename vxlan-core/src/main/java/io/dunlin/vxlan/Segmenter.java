package io.dunlin.vxlan;

import io.dunlin.vxlan.internal.EspRoom;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Extension;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * Performs in software the offloads that a workload's kernel delegated to its device: TCP and UDP segmentation (TSO,
 * USO) and checksum completion. The output is what the kernel would have sent without offloads:
 * <ul>
 *   <li>each segment has its own length fields, and IPv4 identifications are consecutive
 *   <li>TCP sequence numbers are contiguous; PSH and FIN are set only on the last segment, and CWR only on the first
 *       (RFC 3168 section 6.1.2)
 *   <li>IPv4 options, IPv6 extension headers and TCP options are repeated in every segment
 *   <li>checksums are valid, and are computed in place without copying the payload
 * </ul>
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class Segmenter {
    /** The maximum number of bytes that encapsulation prepends to a segment. */
    private static final int MAX_ENCAPSULATION_LENGTH = EspRoom.BEFORE + VxlanEncap.OVERHEAD;

    /** The UDP checksum value that means "no checksum" (RFC 768). */
    private static final int NO_CHECKSUM = 0;

    /** A placeholder for the length in the pseudo-header sum; each segment adds its own length later. */
    private static final int LENGTH_PLACEHOLDER = 0;

    private static final int LAST_SEGMENT_FLAGS = TcpHeader.FLAG_PSH | TcpHeader.FLAG_FIN;

    private static final int ICMP_CHECKSUM = 2;
    private static final int PORTS_LENGTH = 4;

    private Segmenter() {}

    /**
     * Validates a packet's offload metadata, and drops the packet if the metadata does not match its contents. The
     * packet must have passed {@link IpCheck}. A GSO packet whose payload fits in one segment is converted to a non-GSO
     * packet.
     */
    public static void check(PacketBatch batch, int index) {
        if (batch.isChecksumPartial(index) && !(isChecksumInBounds(batch, index) && sparesHeaders(batch, index))) {
            batch.drop(index, DropReason.OFFLOAD);
        } else if (batch.isSuperPacket(index)) {
            if (!isSegmentable(batch, index)) {
                batch.drop(index, DropReason.OFFLOAD);
            } else if (batch.length(index) - headers(batch, index) <= batch.segmentSize(index)) {
                batch.setOrdinary(index);
            }
        }
    }

    private static boolean isChecksumInBounds(PacketBatch batch, int index) {
        return batch.checksumFrom(index) >= batch.start(index)
                && batch.checksumAt(index) >= batch.checksumFrom(index)
                && batch.checksumAt(index) + 2 <= batch.start(index) + batch.length(index);
    }

    /**
     * Returns whether completing the checksum leaves the addresses, ports and flags unchanged. A workload with a packet
     * socket chooses both the position and the value, and could otherwise rewrite them after they have been checked. A
     * position further inside is legitimate: it is the checksum of a packet in the workload's own tunnel.
     */
    private static boolean sparesHeaders(PacketBatch batch, int index) {
        int transport = batch.transport(index);
        if (transport == PacketBatch.NO_TRANSPORT) {
            return false; // Linux completes a checksum before it fragments the packet.
        }
        int offset = batch.checksumAt(index) - transport;
        return switch (batch.protocol(index)) {
            case IpProtocol.TCP -> offset >= TcpHeader.CHECKSUM;
            case IpProtocol.UDP -> offset >= UdpHeader.CHECKSUM;
            case IpProtocol.ICMP, IpProtocol.ICMPV6 -> offset == ICMP_CHECKSUM; // An error's quote is checked too.
            default -> offset >= PORTS_LENGTH;
        };
    }

    private static boolean isSegmentable(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int transport = batch.transport(index);
        if (transport == PacketBatch.NO_TRANSPORT) {
            return false;
        }
        int ip = batch.start(index);
        int end = ip + batch.length(index);
        boolean known = switch (batch.protocol(index)) {
            case IpProtocol.TCP -> true;
            case IpProtocol.UDP -> UdpHeader.datagramLength(memory, transport) == end - transport;
            default -> false;
        };
        if (!known || isFragment(memory, ip, transport)) {
            return false;
        }
        int headers = headers(batch, index);
        return headers <= PacketBatch.HEAD_ROOM - MAX_ENCAPSULATION_LENGTH
                && PacketBatch.segmentsOf(batch.length(index) - headers, batch.segmentSize(index))
                        <= PacketBatch.MAX_SEGMENTS;
    }

    /**
     * Returns whether the packet is an IP fragment.
     *
     * @hidden
     */
    public static boolean isFragment(Memory memory, int ip, int transport) {
        if (IpHeader.version(memory, ip) == 4) {
            return Ipv4Header.isFragment(memory, ip);
        }
        int type = Ipv6Header.nextHeader(memory, ip);
        int at = ip + Ipv6Header.LENGTH;
        while (at < transport && type != Ipv6Extension.FRAGMENT) {
            int next = Ipv6Extension.nextHeader(memory, at);
            at += Ipv6Extension.headerLength(memory, at, type);
            type = next;
        }
        return at < transport;
    }

    /**
     * Returns the combined length of the IP and transport headers of a TCP or UDP packet, in bytes.
     *
     * @hidden
     */
    public static int headers(PacketBatch batch, int index) {
        int transport = batch.transport(index);
        int length = batch.protocol(index) == IpProtocol.TCP
                ? TcpHeader.headerLength(batch.memory(), transport)
                : UdpHeader.LENGTH;
        return transport + length - batch.start(index);
    }

    /**
     * Returns the packet's IP length on the wire, in bytes. For a GSO packet, this is the length of its largest
     * segment. The packet must have passed {@link #check}.
     */
    public static int largest(PacketBatch batch, int index) {
        return batch.isSuperPacket(index) ? headers(batch, index) + batch.segmentSize(index) : batch.length(index);
    }

    /**
     * Completes a partial (offloaded) checksum, if the packet has one. The packet must be a non-GSO packet that passed
     * {@link #check}.
     */
    public static void completeChecksum(PacketBatch batch, int index) {
        if (batch.isChecksumPartial(index)) {
            int end = batch.start(index) + batch.length(index);
            InternetChecksum.complete(batch.memory(), batch.checksumFrom(index), batch.checksumAt(index), end);
            batch.setChecksumComplete(index);
        }
    }

    /**
     * Segments a GSO packet that passed {@link #check}.
     *
     * @param before the length of the encapsulation headers that precede the packet, 0 to 46 bytes; they are copied to
     *     every segment
     */
    public static void cut(PacketBatch batch, int index, int before) {
        int headers = headers(batch, index);
        batch.cut(index, headers, before + headers);
        Memory memory = batch.memory();
        int ip = batch.start(index);
        // Use several short loops: the JIT compiles them earlier and optimizes them better than one long loop.
        int segments = batch.segments(index);
        for (int k = 0; k < segments; k++) {
            memory.copy(ip - before, batch.head(index, k), before + headers);
        }
        if (IpHeader.version(memory, ip) == 4) {
            segmentIpv4(batch, index, before, headers);
        } else {
            segmentIpv6(batch, index, before, headers);
        }
        if (batch.protocol(index) == IpProtocol.TCP) {
            segmentTcp(batch, index, before, headers);
        } else {
            segmentUdp(batch, index, before);
        }
        batch.setChecksumComplete(index);
    }

    private static void segmentIpv4(PacketBatch batch, int index, int before, int headers) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int identification = Ipv4Header.identification(memory, ip);
        long sum = Ipv4Header.sumOfShared(memory, ip, batch.transport(index) - ip);
        int segments = batch.segments(index);
        for (int k = 0; k < segments; k++) {
            int length = headers + batch.bodyLength(index, k);
            Ipv4Header.setOwn(memory, batch.head(index, k) + before, length, identification + k & 0xffff, sum);
        }
    }

    private static void segmentIpv6(PacketBatch batch, int index, int before, int headers) {
        int segments = batch.segments(index);
        for (int k = 0; k < segments; k++) {
            int length = headers - Ipv6Header.LENGTH + batch.bodyLength(index, k);
            Ipv6Header.setPayloadLength(batch.memory(), batch.head(index, k) + before, length);
        }
    }

    private static void segmentTcp(PacketBatch batch, int index, int before, int headers) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int tcp = batch.transport(index);
        int header = headers - (tcp - ip);
        int sequence = TcpHeader.sequence(memory, tcp);
        int flags = TcpHeader.flags(memory, tcp);
        long sum = TcpHeader.sumOfShared(memory, tcp, header)
                + InternetChecksum.pseudoHeader(memory, ip, IpProtocol.TCP, LENGTH_PLACEHOLDER);
        int segments = batch.segments(index);
        for (int k = 0; k < segments; k++) {
            int payload = batch.bodyLength(index, k);
            int segmentFlags = k == segments - 1 ? flags : flags & ~LAST_SEGMENT_FLAGS;
            TcpHeader.setOwn(
                    memory,
                    batch.head(index, k) + before + (tcp - ip),
                    sequence + k * batch.segmentSize(index),
                    k == 0 ? segmentFlags : segmentFlags & ~TcpHeader.FLAG_CWR,
                    sum
                            + InternetChecksum.word(header + payload)
                            + InternetChecksum.sum(memory, batch.body(index, k), payload));
        }
    }

    private static void segmentUdp(PacketBatch batch, int index, int before) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int udp = batch.transport(index);
        boolean hasChecksum = batch.isChecksumPartial(index) || UdpHeader.checksum(memory, udp) != NO_CHECKSUM;
        long sum = UdpHeader.sumOfPorts(memory, udp)
                + InternetChecksum.pseudoHeader(memory, ip, IpProtocol.UDP, LENGTH_PLACEHOLDER);
        int segments = batch.segments(index);
        for (int k = 0; k < segments; k++) {
            int header = batch.head(index, k) + before + (udp - ip);
            int length = UdpHeader.LENGTH + batch.bodyLength(index, k);
            UdpHeader.setDatagramLength(memory, header, length);
            if (hasChecksum) {
                int checksum = InternetChecksum.finish(sum
                        + 2 * InternetChecksum.word(length)
                        + InternetChecksum.sum(memory, batch.body(index, k), length - UdpHeader.LENGTH));
                UdpHeader.setChecksum(memory, header, checksum == NO_CHECKSUM ? 0xffff : checksum);
            }
        }
    }
}
