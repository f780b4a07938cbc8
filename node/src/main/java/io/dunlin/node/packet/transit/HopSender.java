package io.dunlin.node.packet.transit;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PacketLink;
import io.dunlin.node.packet.routes.PeerPath;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;
import java.util.List;

/**
 * Sends finished datagrams to the first hop of a path: from the listening port of the socket for the hop's IP version,
 * or over a link. Confined to the worker's thread. Does not allocate.
 */
public final class HopSender {
    private final UdpBatchSocket main;
    private final Counters counters;
    private UdpBatchSocket ipv4;
    private UdpBatchSocket ipv6;

    HopSender(UdpBatchSocket main, Counters counters) {
        this.main = main;
        this.counters = counters;
        this.ipv4 = main;
        this.ipv6 = main;
    }

    /** Selects the first socket of each IP version for sending. The main socket sends for a version that has none. */
    public void prefer(List<UdpBatchSocket> sockets) {
        ipv4 = main;
        ipv6 = main;
        for (UdpBatchSocket socket : sockets.reversed()) {
            if (socket.localAddress().getAddress() instanceof Inet4Address) {
                ipv4 = socket;
            } else {
                ipv6 = socket;
            }
        }
    }

    UdpBatchSocket socketFor(NextHop.Udp hop) {
        return hop.address().isIpv4() ? ipv4 : ipv6;
    }

    /**
     * Sends packets {@code from} (inclusive) to {@code to} (exclusive) along a usable path, skipping dropped packets.
     * A segmented packet must have been encrypted. On a UDP path, each packet's peer becomes the first hop.
     */
    public void send(PacketBatch batch, int from, int to, PeerPath path) {
        NextHop.Udp udp = path.udp();
        PacketLink link = path.hopLink();
        if (udp != null) {
            for (int i = from; i < to; i++) {
                batch.setPeer(i, udp.address().high(), udp.address().low());
                batch.setPeerPort(i, udp.port());
            }
            socketFor(udp).send(batch, from, to);
        } else if (link != null) {
            sendOverLink(batch, from, to, link);
        }
    }

    void sendOverLink(PacketBatch batch, int from, int to, PacketLink link) {
        int sent = 0;
        for (int i = from; i < to; i++) {
            if (!batch.isDropped(i)) {
                int offered = offer(batch, i, link);
                sent += offered;
                if (offered < batch.segments(i)) {
                    batch.drop(i, DropReason.LINK_FULL);
                }
            }
        }
        link.flushPackets();
        counters.add(Counter.LINK_SENT_PACKETS, sent);
    }

    /** Returns the number of the packet's datagrams that the link accepted. */
    private static int offer(PacketBatch batch, int index, PacketLink link) {
        MemorySegment memory = batch.memory().segment();
        if (!batch.isCut(index)) {
            return link.offerPacket(memory, batch.start(index), batch.length(index)) ? 1 : 0;
        }
        int k = 0;
        while (k < batch.segments(index)
                && link.offerPacket(memory, batch.datagram(index, k), batch.datagramLength(index, k))) {
            k++;
        }
        return k;
    }
}
