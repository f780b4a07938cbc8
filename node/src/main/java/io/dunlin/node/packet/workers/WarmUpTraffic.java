package io.dunlin.node.packet.workers;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates synthetic packets for the JIT warm-up, with {@link #HERE} as their source. They mimic what a workload's
 * kernel sends: bulk data, acknowledgments and small datagrams of many lengths, over IPv4 and IPv6. The JIT compiler
 * assumes that any case not covered by this traffic never occurs, so the first real packet of such a kind causes a
 * deoptimization.
 *
 * <p>The packets are stored off-heap, as in production, because compiled code is slower if it has also been profiled
 * with heap arrays.
 */
final class WarmUpTraffic {
    /**
     * The addresses of the simulated sender: one IPv4 and one IPv6 address from the documentation ranges (RFC 5737, RFC
     * 3849).
     */
    static final List<IpAddress> HERE = List.of(IpAddress.parse("192.0.2.1"), IpAddress.parse("2001:db8::1"));

    static final List<IpAddress> THERE = List.of(IpAddress.parse("192.0.2.2"), IpAddress.parse("2001:db8::2"));

    static final int MTU = 1450;

    /** The length of a TCP header with the timestamp option, which nearly all segments have. */
    private static final int TCP_HEADER = 32;

    private static final int NOP_NOP_TIMESTAMPS = 0x0101_080a; // RFC 7323 appendix A
    private static final int ECHOED_TIMESTAMP = TCP_HEADER - Integer.BYTES;
    /**
     * A TCP MSS option that is too large for the MTU, so that it triggers MSS clamping. The end-of-options marker
     * follows it.
     */
    private static final int MSS_1460 = 0x0204_05b4;

    static final int SOURCE_PORT = 50_000;
    static final int DESTINATION_PORT = 5201;
    /** The number of flows, which use consecutive destination ports. */
    static final int FLOWS = 2;

    private static final int SMALL = 1000;
    private static final int ECHO = 64;

    /** In the synthetic bulk stream, one in this many GSO packets has an irregular size. */
    private static final int STEADY = 11;

    /**
     * The number of consecutive TCP segments to generate with partial (offloaded) checksums. This many segments are
     * enough to trigger coalescing.
     */
    private static final int UNFINISHED = 3;

    private static final int PORTS = SOURCE_PORT << 16 | DESTINATION_PORT;
    private static final int NO_CHECKSUM = -1;
    private static final int TTL = 64;

    private final List<Template> templates = new ArrayList<>();
    private final List<Template> bulk = new ArrayList<>();
    private int bulkCount;
    private int nextTemplate;
    private int sequence;

    /**
     * A prebuilt packet that is copied into batches.
     *
     * @param transport the offset of the transport header, from which the checksum is computed
     * @param checksumAt the offset of a partial checksum, or {@link #NO_CHECKSUM}
     * @param segment the payload bytes per segment of a GSO packet, or 0 for an ordinary packet
     */
    private record Template(Memory packet, int protocol, int transport, int checksumAt, int segment) {}

    /**
     * Builds the packet templates.
     *
     * @param destinations the destination addresses, one of each IP version
     */
    WarmUpTraffic(List<IpAddress> destinations) {
        int segment = MTU - Ipv4Header.LENGTH - TCP_HEADER;
        for (int payload : new int[] {
            43 * segment, 3 * segment, 20 * segment + 2, 20 * segment + 1, 2 * segment, segment, 2 * segment + 2
        }) {
            bulk.add(tcp(
                    HERE.getFirst(),
                    destinations.getFirst(),
                    TcpHeader.FLAG_ACK | TcpHeader.FLAG_PSH,
                    payload,
                    segment));
        }
        for (int version = 0; version < HERE.size(); version++) {
            IpAddress from = HERE.get(version);
            IpAddress to = destinations.get(version);
            int full = MTU - IpHeader.length(from) - TCP_HEADER;
            // Add two packets, so that the second one arrives when the GRO packet is already full.
            for (int i = 0; i < 2; i++) {
                templates.add(udp(from, to, PacketBatch.MAX_SEGMENTS * 64, 64));
            }
            templates.add(udp(from, to, 7 * 1200, 1200));
            for (int payload :
                    new int[] {45 * full, 43 * full, 5 * full, 44 * full + 700, 4 * full + 333, 1, 0, 535, 0, 100}) {
                templates.add(tcp(from, to, TcpHeader.FLAG_ACK, payload, full));
                templates.add(tcp(from, to, TcpHeader.FLAG_ACK | TcpHeader.FLAG_PSH, payload, full));
            }
            templates.add(tcp(from, to, TcpHeader.FLAG_SYN, 0, full));
            templates.add(tcp(from, to, TcpHeader.FLAG_ACK | TcpHeader.FLAG_FIN, 0, full));
            for (int payload : new int[] {1, 18, 64, 511, 1200}) {
                templates.add(udp(from, to, payload, 1200));
            }
            templates.add(complete(udp(from, to, 64, 1200)));
            if (destinations.equals(THERE)) {
                templates.add(echo(from, to));
            }
            for (int i = 0; i < UNFINISHED; i++) {
                templates.add(unfinished(tcp(from, to, TcpHeader.FLAG_ACK, full, full)));
            }
        }
    }

    private Template tcp(IpAddress from, IpAddress to, int flags, int payload, int segment) {
        Memory packet = ip(from, to, IpProtocol.TCP, TCP_HEADER + payload);
        int offset = IpHeader.length(from);
        packet.i32(offset, PORTS + payload % FLOWS);
        packet.u8(offset + TcpHeader.DATA_OFFSET, TCP_HEADER << 2);
        packet.u8(offset + TcpHeader.FLAGS, flags);
        packet.i32(offset + TcpHeader.LENGTH, flags == TcpHeader.FLAG_SYN ? MSS_1460 : NOP_NOP_TIMESTAMPS);
        TcpHeader.setChecksum(packet, offset, partialChecksum(packet, IpProtocol.TCP, offset));
        return new Template(
                packet, IpProtocol.TCP, offset, offset + TcpHeader.CHECKSUM, payload > segment ? segment : 0);
    }

    private Template udp(IpAddress from, IpAddress to, int payload, int segment) {
        int length = UdpHeader.LENGTH + payload;
        Memory packet = ip(from, to, IpProtocol.UDP, length);
        int offset = IpHeader.length(from);
        packet.i32(offset, PORTS);
        UdpHeader.setDatagramLength(packet, offset, length);
        UdpHeader.setChecksum(packet, offset, partialChecksum(packet, IpProtocol.UDP, offset));
        return new Template(
                packet, IpProtocol.UDP, offset, offset + UdpHeader.CHECKSUM, payload > segment ? segment : 0);
    }

    /**
     * Builds an ICMP echo request. The warm-up includes one because users usually test a new network with ping first.
     */
    private Template echo(IpAddress from, IpAddress to) {
        int protocol = from.isIpv4() ? IpProtocol.ICMP : IpProtocol.ICMPV6;
        Memory packet = ip(from, to, protocol, ECHO);
        int offset = IpHeader.length(from);
        packet.u8(offset, from.isIpv4() ? IcmpHeader.ECHO_REQUEST : IcmpHeader.V6_ECHO_REQUEST);
        if (from.isIpv4()) { // clear the DF flag, as in Linux's echo replies
            packet.u16(Ipv4Header.FRAGMENT, 0);
            Ipv4Header.setOwn(packet, 0, packet.size(), 1, Ipv4Header.sumOfShared(packet, 0, offset));
        }
        return new Template(packet, protocol, offset, NO_CHECKSUM, 0);
    }

    /**
     * Returns the packet with a fully computed checksum instead of a partial (offloaded) one. Such checksums occur in
     * packets that a workload forwards rather than originates.
     */
    private static Template complete(Template partial) {
        Memory packet = partial.packet;
        InternetChecksum.complete(packet, partial.transport, partial.checksumAt, packet.size());
        return new Template(packet, partial.protocol, partial.transport, NO_CHECKSUM, 0);
    }

    /**
     * Returns the packet with a partial checksum but without the partial-checksum flag. A Linux peer on a veth
     * interface sends such packets ({@link io.dunlin.vxlan.internal.PeerOffloads}). One in 65,536 complete checksums also
     * happens to look like a partial one, so every node hits this case within a second of bulk traffic.
     */
    private static Template unfinished(Template partial) {
        return new Template(partial.packet, partial.protocol, partial.transport, NO_CHECKSUM, 0);
    }

    private Memory ip(IpAddress from, IpAddress to, int protocol, int payload) {
        Memory packet = Memory.allocate(IpHeader.length(from) + payload);
        IpHeader.write(packet, 0, payload, TTL, protocol, from, to);
        return packet;
    }

    private static int partialChecksum(Memory packet, int protocol, int transport) {
        int bytes = packet.size() - transport;
        return InternetChecksum.partial(InternetChecksum.pseudoHeader(packet, 0, protocol, bytes));
    }

    /** Clears the batch and adds the next {@code count} packets, or as many as fit. */
    void fill(PacketBatch batch, int count) {
        batch.clear();
        for (int i = 0; i < count && !batch.isFull(); i++) {
            add(batch, templates.get(nextTemplate));
            nextTemplate = (nextTemplate + 1) % templates.size();
        }
    }

    /** Fills the batch with small packets, so that it reaches its packet limit before its byte limit. */
    void fillWithSmall(PacketBatch batch) {
        batch.clear();
        while (!batch.isFull()) {
            Template next = templates.get(nextTemplate);
            if (next.packet.size() < SMALL) {
                add(batch, next);
            }
            nextTemplate = (nextTemplate + 1) % templates.size();
        }
    }

    /**
     * Fills the batch with the GSO packets of a stream. Occasionally a packet is short, belongs to another flow, or
     * advances the acknowledgment number.
     */
    void fillWithBulk(PacketBatch batch) {
        batch.clear();
        while (!batch.isFull()) {
            bulkCount++;
            add(batch, bulk.get(bulkCount % STEADY == 0 ? bulkCount / STEADY % bulk.size() : 0));
            if (bulkCount % (STEADY - 1) == 0) {
                nextTemplate = (nextTemplate + 1) % templates.size();
            }
        }
    }

    private void add(PacketBatch batch, Template template) {
        int start = batch.nextStart();
        template.packet.copyTo(batch.memory(), 0, start, template.packet.size());
        int index = batch.append(template.packet.size());
        int transport = start + template.transport;
        batch.setTransport(index, template.protocol, transport);
        if (template.protocol == IpProtocol.TCP) {
            batch.memory().i32(transport + TcpHeader.SEQUENCE, sequence);
            batch.memory()
                    // The acknowledgment number changes in only some of the packets.
                    .i32(transport + TcpHeader.ACKNOWLEDGMENT, nextTemplate / 3);
            batch.memory().i32(transport + ECHOED_TIMESTAMP, nextTemplate / 5);
            sequence += template.packet.size() - template.transport - TCP_HEADER;
        }
        if (template.checksumAt != NO_CHECKSUM) {
            batch.setChecksumPartial(index, transport, start + template.checksumAt);
        }
        if (template.segment > 0) {
            batch.setSegmentSize(index, template.segment);
        }
    }
}
