package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.BfdHeader;
import io.dunlin.vxlan.wire.internal.Ecn;
import io.dunlin.vxlan.wire.internal.EthernetHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import io.dunlin.vxlan.wire.internal.VxlanHeader;

/**
 * The probe frame that tests VXLAN connectivity between VTEPs. It carries a {@linkplain BfdHeader BFD packet} (RFC
 * 8971). The frame uses a management VNI, and its addresses cannot belong to a workload, so a VTEP without BFD support
 * drops it.
 * <pre>
 * VXLAN, VNI 1 │ Ethernet to 00:00:5e:00:52:02 │ IP to loopback, TTL 255 │ UDP │ BFD │ padding
 * </pre>
 */
public final class ProbeFrame {
    /**
     * The default management VNI. A workload network may use the same VNI, because probes are recognized by their MAC
     * address.
     */
    public static final int VNI = 1;

    /** The MAC address that IANA assigned to "BFD for VXLAN". */
    private static final long MAC = 0x0000_5e00_5202L;

    /** The maximum TTL, which proves that no router inside the overlay forwarded the packet (RFC 5881 section 5). */
    private static final int TTL = 255;

    /** The minimum interval between probes from one VTEP to another. */
    private static final int INTERVAL_MICROS = 1_000_000;

    private static final int LOOPBACK = 0x7f00_0001;
    private static final int IP = VxlanHeader.LENGTH + EthernetHeader.LENGTH;
    private static final int IPV4_WITHOUT_OPTIONS = 0x45;
    private static final int NONE = -1;

    private ProbeFrame() {}

    /** Returns the length of an unpadded probe frame, in bytes. */
    private static int length(boolean isIpv4) {
        return IP + (isIpv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH) + UdpHeader.LENGTH + BfdHeader.LENGTH;
    }

    /** Returns whether the datagram is a BFD probe frame. Other datagrams are rejected after a few comparisons. */
    public static boolean is(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int at = batch.start(index);
        return batch.length(index) >= IP
                && VxlanHeader.vni(memory, at) == VNI
                && VxlanHeader.flags(memory, at) == VxlanHeader.FLAG_VNI
                && EthernetHeader.destination(memory, at + VxlanHeader.LENGTH) == MAC;
    }

    /**
     * Returns the offset of the BFD packet in a datagram accepted by {@link #is}, or a negative value if it contains no
     * valid BFD packet.
     *
     * @param isIpv4 whether the two VTEPs use IPv4 rather than IPv6
     */
    public static int bfd(PacketBatch batch, int index, boolean isIpv4) {
        Memory memory = batch.memory();
        int ip = batch.start(index) + IP;
        if (batch.length(index) < length(isIpv4)) {
            return NONE;
        }
        boolean isUdp = isIpv4
                ? memory.u8(ip) == IPV4_WITHOUT_OPTIONS
                        && !Ipv4Header.isFragment(memory, ip)
                        && Ipv4Header.ttl(memory, ip) == TTL
                        && Ipv4Header.protocol(memory, ip) == IpProtocol.UDP
                : memory.u8(ip) >>> 4 == 6
                        && Ipv6Header.hopLimit(memory, ip) == TTL
                        && Ipv6Header.nextHeader(memory, ip) == IpProtocol.UDP;
        int udp = ip + (isIpv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH);
        int bfd = udp + UdpHeader.LENGTH;
        if (!isUdp || !BfdHeader.isRight(memory, bfd)) {
            return NONE;
        }
        int port = BfdHeader.isQuestion(memory, bfd)
                ? UdpHeader.destinationPort(memory, udp)
                : UdpHeader.sourcePort(memory, udp);
        return port == BfdHeader.SEAMLESS_PORT ? bfd : NONE;
    }

    /**
     * Appends a probe request for the VTEP {@code to} to the batch, and returns its index.
     *
     * @param from the address of this VTEP
     * @param port the inner UDP port to which the reply is sent
     * @param mine the local BFD discriminator, used to match the reply to the request
     * @param yours the BFD discriminator that identifies the remote VTEP
     */
    public static int ask(PacketBatch batch, IpAddress from, int port, int mine, int yours, IpAddress to) {
        int index = batch.append(length(from.isIpv4()));
        int udp = writeHeaders(batch, index, from);
        UdpHeader.writeUnsummed(
                batch.memory(), udp, port, BfdHeader.SEAMLESS_PORT, UdpHeader.LENGTH + BfdHeader.LENGTH);
        BfdHeader.writeQuestion(batch.memory(), udp + UdpHeader.LENGTH, mine, yours, INTERVAL_MICROS);
        batch.setPeer(index, to.high(), to.low());
        batch.setFlow(index, port);
        return index;
    }

    /**
     * Pads a probe request to test whether the path carries packets of the given size.
     *
     * @param size the size of the outer IP packet, in bytes; ignored if the packet is already larger
     */
    public static void pad(PacketBatch batch, int index, boolean isIpv4, int size) {
        int before = batch.length(index);
        int after = size - (isIpv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH) - UdpHeader.LENGTH;
        if (after > before) {
            batch.resize(index, after);
            batch.memory()
                    .segment()
                    .asSlice(batch.start(index) + before, after - before)
                    .fill((byte) 0);
        }
    }

    /**
     * Rewrites a probe request into its reply, in place. The reply is not padded, because it only confirms that the
     * request arrived.
     *
     * @param from the address of this VTEP
     * @param bfd the offset returned by {@link #bfd}
     */
    public static void answer(PacketBatch batch, int index, IpAddress from, int bfd) {
        Memory memory = batch.memory();
        batch.resize(index, length(from.isIpv4()));
        int port = UdpHeader.sourcePort(memory, bfd - UdpHeader.LENGTH);
        int udp = writeHeaders(batch, index, from);
        UdpHeader.writeUnsummed(memory, udp, BfdHeader.SEAMLESS_PORT, port, UdpHeader.LENGTH + BfdHeader.LENGTH);
        BfdHeader.answer(memory, bfd, INTERVAL_MICROS);
        batch.setFlow(index, port);
        batch.setEcn(index, Ecn.NOT_ECT);
    }

    /** Writes the VXLAN, Ethernet and IP headers, and returns the offset of the UDP header. */
    private static int writeHeaders(PacketBatch batch, int index, IpAddress from) {
        Memory memory = batch.memory();
        int at = batch.start(index);
        int ip = at + IP;
        int datagram = UdpHeader.LENGTH + BfdHeader.LENGTH;
        long mac = MacAddress.ofEndpoint(from.low());
        VxlanHeader.write(memory, at, VNI);
        if (from.isIpv4()) {
            EthernetHeader.write(memory, at + VxlanHeader.LENGTH, MAC, mac, EthernetHeader.TYPE_IPV4);
            Ipv4Header.write(memory, ip, Ipv4Header.LENGTH + datagram, TTL, IpProtocol.UDP, from.lowInt(), LOOPBACK);
            return ip + Ipv4Header.LENGTH;
        }
        // IPv6 probes are addressed to the IPv4-mapped loopback address
        IpAddress loopback = IpAddress.ofIpv4(LOOPBACK);
        EthernetHeader.write(memory, at + VxlanHeader.LENGTH, MAC, mac, EthernetHeader.TYPE_IPV6);
        Ipv6Header.write(
                memory, ip, datagram, IpProtocol.UDP, TTL, from.high(), from.low(), loopback.high(), loopback.low());
        return ip + Ipv6Header.LENGTH;
    }
}
