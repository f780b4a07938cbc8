package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * Computes the {@linkplain PacketBatch#flow(int) flow hash}, which selects a flow's outer UDP source port. The hash is
 * symmetric: both directions of a flow have the same value.
 *
 * <p>The kernel assigns a flow to a worker thread by the outer source port of the flow's incoming packets. With a
 * symmetric hash, each worker therefore sends from its own subset of the source ports, and needs fewer sendmmsg(2)
 * messages per batch (docs/adr/0026).
 */
public final class FlowHash {
    /**
     * The placeholder for the port numbers when a packet has no ports, or when its ports must be excluded from the flow
     * hash.
     */
    public static final int NO_PORTS = 0;

    private FlowHash() {}

    /**
     * Recomputes a packet's flow hash after its addresses or ports have been rewritten. The packet must have passed
     * {@link IpCheck}. Only unfragmented TCP and UDP packets are rehashed, so all fragments of a packet keep the same
     * hash.
     */
    public static void renew(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int transport = batch.transport(index);
        int protocol = batch.protocol(index);
        if (!hasPorts(protocol)
                || transport == PacketBatch.NO_TRANSPORT
                || Segmenter.isFragment(memory, ip, transport)) {
            return;
        }
        boolean isIpv4 = IpHeader.version(memory, ip) == 4;
        long source = isIpv4
                ? address(Ipv4Header.source(memory, ip))
                : address(Ipv6Header.sourceHigh(memory, ip), Ipv6Header.sourceLow(memory, ip));
        long destination = isIpv4
                ? address(Ipv4Header.destination(memory, ip))
                : address(Ipv6Header.destinationHigh(memory, ip), Ipv6Header.destinationLow(memory, ip));
        batch.setFlow(index, of(source, destination, UdpHeader.ports(memory, transport), protocol));
    }

    public static boolean hasPorts(int protocol) {
        return protocol == IpProtocol.TCP || protocol == IpProtocol.UDP;
    }

    /** Converts an IPv4 address to a 64-bit hash input for {@link #of}. */
    public static long address(int ipv4) {
        return Integer.toUnsignedLong(ipv4) << Short.SIZE;
    }

    /** Reduces an IPv6 address to a 64-bit hash input for {@link #of}. */
    public static long address(long high, long low) {
        return mix(high, low);
    }

    /**
     * Returns the symmetric hash of a flow's addresses, ports and protocol.
     *
     * @param ports the source port in the high 16 bits and the destination port in the low 16 bits
     */
    public static int of(long source, long destination, int ports, int protocol) {
        long sum = mix(source ^ ports >>> Short.SIZE, protocol) + mix(destination ^ ports & 0xffff, protocol);
        return (int) (sum ^ sum >>> 32);
    }

    private static long mix(long a, long b) {
        long hash = (a ^ Long.rotateLeft(b, 29)) * 0x9E37_79B9_7F4A_7C15L;
        return (hash ^ hash >>> 32) * 0xD6E8_FEB8_6659_FD93L;
    }
}
