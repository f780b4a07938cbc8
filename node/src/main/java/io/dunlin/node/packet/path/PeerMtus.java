package io.dunlin.node.packet.path;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PeerPath;
import io.dunlin.node.packet.transit.PathFrame;
import io.dunlin.node.packet.transit.Transit;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.internal.InnerMtu;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * Computes the inner MTU toward a VTEP from the network's MTU, the {@link PathMtus} and the overhead of the peer's
 * path. Confined to the worker's thread. Does not allocate.
 */
final class PeerMtus {
    /** The overhead of an IPv4 underlay, which turns a UDP payload size into an MTU for {@link InnerMtu}. */
    private static final int IPV4_AND_UDP = Ipv4Header.LENGTH + UdpHeader.LENGTH;

    private static final int IPV6_AND_UDP = Ipv6Header.LENGTH + UdpHeader.LENGTH;

    /** The size of an inner packet from which it may plausibly exceed a path MTU. */
    private static final int LARGE_PACKET = 1024;

    private final PathMtus mtus;
    private final Transit transit;
    private final boolean isUnderlayIpv4;

    private int mtu;
    private int tcpMtu;
    private int ipv6Mtu;

    PeerMtus(PathMtus mtus, Transit transit, boolean isUnderlayIpv4) {
        this.mtus = mtus;
        this.transit = transit;
        this.isUnderlayIpv4 = isUnderlayIpv4;
    }

    /** Selects the VTEP and the network that the other methods refer to. */
    void select(IpAddress vtep, ForwardingTable.Network network) {
        PeerPath path = transit.paths().indirectTo(vtep.high(), vtep.low());
        if (path != null && path.isUsable()) {
            int payload = largestPayload(path);
            tcpMtu = innerMtu(payload - PathFrame.RELAY_HEADER, network);
            mtu = path.relay() == null ? innerMtu(payload, network) : tcpMtu;
            ipv6Mtu = Math.min(network.mtu(), Ipv6Fragments.MIN_MTU);
        } else {
            mtu = directMtu(vtep, network);
            tcpMtu = mtu;
            ipv6Mtu = mtu;
        }
    }

    /** Returns the size of the largest inner packet, in bytes. */
    int mtu() {
        return mtu;
    }

    /**
     * Returns the MTU to clamp the MSS of new TCP connections to. On a path that is not direct it leaves room for a
     * relay header, so that the connection loses no segments when the path falls back to a relay.
     */
    int tcpMtu() {
        return tcpMtu;
    }

    /**
     * Returns the size up to which packets like the given one are forwarded. It exceeds {@link #mtu} if the packet is
     * IPv6 and may need {@link Ipv6Fragments}.
     */
    int accepted(PacketBatch batch, int index) {
        return ipv6Mtu > mtu && IpHeader.version(batch.memory(), batch.start(index)) == 6 ? ipv6Mtu : mtu;
    }

    /** Reports that an inner packet, or bundles, of the given length are sent to a VTEP. */
    void onSend(long vtepHigh, long vtepLow, int length) {
        if (length >= LARGE_PACKET) {
            mtus.markLargePacket(vtepHigh, vtepLow);
        }
    }

    /** Reports that the underlay has rejected a packet to a VTEP as too big. */
    void rejected(long vtepHigh, long vtepLow) {
        mtus.rejected(vtepHigh, vtepLow);
    }

    private int directMtu(IpAddress vtep, ForwardingTable.Network network) {
        int path = mtus.mtuTo(vtep.high(), vtep.low());
        if (path == PathMtus.UNLIMITED) {
            return network.mtu();
        }
        // A stand-in address says nothing about the IP version that its packets travel over.
        boolean isIpv4 = StandInAddress.is(vtep.high()) ? isUnderlayIpv4 : vtep.isIpv4();
        return Math.min(network.mtu(), InnerMtu.of(path, isIpv4, network.isEncrypted()));
    }

    /** Returns the route's largest UDP payload, or less if the kernel has reported a lower MTU to the first hop. */
    private int largestPayload(PeerPath path) {
        NextHop.Udp hop = path.udp();
        if (hop == null) {
            return path.route().mtu();
        }
        IpAddress address = hop.address();
        int headers = address.isIpv4() ? IPV4_AND_UDP : IPV6_AND_UDP;
        // The MTU to a relay that is reached directly is recorded under its VTEP, which may be a stand-in address.
        PeerPath relay = path.relay();
        IpAddress key = relay != null && relay.isDirect() ? relay.route().vtep() : address;
        return Math.min(path.route().mtu(), mtus.mtuTo(key.high(), key.low()) - headers);
    }

    private static int innerMtu(int payload, ForwardingTable.Network network) {
        return Math.min(network.mtu(), Math.max(InnerMtu.MIN, InnerMtu.of(payload + IPV4_AND_UDP, true, true)));
    }
}
