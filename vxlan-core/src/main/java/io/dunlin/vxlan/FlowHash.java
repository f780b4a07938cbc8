package io.dunlin.vxlan;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Ipv4Header;
import io.dunlin.vxlan.wire.Ipv6Header;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.UdpHeader;

/**
 * The {@linkplain PacketBatch#flow hash of a flow}, which chooses its source port on the underlay. It is the same for both directions.
 *
 * <p>The port that a flow's answers come from chooses its worker. With one hash for both directions, each worker sends from its own share of the ports, and so needs fewer
 * messages for a batch (docs/adr/0026).
 */
public final class FlowHash {
    /** Stands for the ports of a packet that has none, or of which they must not count. */
    static final int NO_PORTS = 0;

    private FlowHash() {}

    /**
     * Hashes a packet anew that passed {@link IpCheck} and has got other addresses or ports since. Only whole packets of TCP and UDP change their hash: all fragments of a packet keep
     * the one they share.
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

    static boolean hasPorts(int protocol) {
        return protocol == IpProtocol.TCP || protocol == IpProtocol.UDP;
    }

    /** Returns an IPv4 address as {@link #of} takes it. */
    static long address(int ipv4) {
        return Integer.toUnsignedLong(ipv4) << Short.SIZE;
    }

    /** Returns an IPv6 address as {@link #of} takes it. */
    static long address(long high, long low) {
        return mix(high, low);
    }

    /** @param ports the source port in the upper half, the destination port in the lower */
    static int of(long source, long destination, int ports, int protocol) {
        long sum = mix(source ^ ports >>> Short.SIZE, protocol) + mix(destination ^ ports & 0xffff, protocol);
        return (int) (sum ^ sum >>> 32);
    }

    private static long mix(long a, long b) {
        long hash = (a ^ Long.rotateLeft(b, 29)) * 0x9E37_79B9_7F4A_7C15L;
        return (hash ^ hash >>> 32) * 0xD6E8_FEB8_6659_FD93L;
    }
}
