package io.dunlin.node.packet.transit;

import io.dunlin.node.packet.routes.ControlListener;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PacketLink;
import io.dunlin.node.packet.routes.PathTable;
import io.dunlin.node.packet.routes.RelayTarget;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's control frames and dial-back datagrams. The static methods build them on any thread. The others run
 * on the worker's thread, between two batches.
 */
public final class ControlSender {
    /** The largest UDP payload over IPv4, less a relay header. */
    private static final int MAX_FRAME = 65_507 - PathFrame.RELAY_HEADER;

    private final PathTable table;
    private final HopSender hops;
    private final Counters counters;

    ControlSender(PathTable table, HopSender hops, Counters counters) {
        this.table = table;
        this.hops = hops;
        this.counters = counters;
    }

    /** Returns a copy of a control frame, behind a relay header if there is a target. */
    public static byte[] datagramOf(@Nullable RelayTarget target, byte[] frame) {
        if (frame.length == 0 || frame.length > MAX_FRAME || frame[0] != ControlListener.FRAME_TYPE) {
            throw new IllegalArgumentException("invalid control frame of " + frame.length + " bytes: expected 1 to "
                    + MAX_FRAME + " bytes that start with 0x50");
        }
        if (target == null) {
            return frame.clone();
        }
        var datagram = new byte[PathFrame.RELAY_HEADER + frame.length];
        PathFrame.writeRelayHeader(Memory.of(datagram), 0, target.ticket(), target.destination());
        System.arraycopy(frame, 0, datagram, PathFrame.RELAY_HEADER, frame.length);
        return datagram;
    }

    public static byte[] dialBackOf(byte[] token) {
        if (token.length != ControlListener.TOKEN_LENGTH) {
            throw new IllegalArgumentException(
                    "dial-back token of " + token.length + " bytes: expected " + ControlListener.TOKEN_LENGTH);
        }
        byte[] datagram = Arrays.copyOf(new byte[] {PathFrame.DIAL_BACK}, PathFrame.DIAL_BACK_LENGTH);
        System.arraycopy(token, 0, datagram, 1, token.length);
        return datagram;
    }

    /**
     * Sends a datagram from the listening port, or over a link.
     *
     * @param ttl the TTL or hop limit, or 0 for the default. A socket that cannot set it sends nothing, because a
     *     datagram that was meant to expire on the way could make the peer's NAT give up the port that it is aimed at
     */
    public void send(PacketBatch batch, NextHop hop, byte[] datagram, int ttl) {
        load(batch, datagram);
        switch (hop) {
            case NextHop.OverLink(long node) -> {
                PacketLink link = table.link(node);
                if (link == null) {
                    batch.drop(0, DropReason.NO_PATH);
                } else {
                    hops.sendOverLink(batch, 0, 1, link);
                }
            }
            case NextHop.Udp udp -> {
                address(batch, udp, udp.port());
                if (ttl == 0) {
                    hops.socketFor(udp).send(batch, 0, 1);
                } else if (!hops.socketFor(udp).sendWithTtl(batch, 0, 1, ttl)) {
                    return;
                }
            }
        }
        count(batch);
    }

    /**
     * Sends a dial-back datagram. Between two nodes on the same port it leaves from a flow's source port, as ordinary
     * traffic does. It thus cannot pass a firewall merely as a reply to something that the joining node has sent.
     */
    public void sendDialBack(PacketBatch batch, NextHop.Udp to, byte[] datagram) {
        UdpBatchSocket socket = hops.socketFor(to);
        load(batch, datagram);
        address(batch, to, to.port() == socket.localAddress().getPort() ? 0 : to.port());
        socket.send(batch, 0, 1);
        count(batch);
    }

    private static void load(PacketBatch batch, byte[] datagram) {
        batch.clear();
        batch.memory().put(batch.nextStart(), datagram);
        batch.append(datagram.length);
    }

    private static void address(PacketBatch batch, NextHop.Udp to, int port) {
        batch.setPeer(0, to.address().high(), to.address().low());
        batch.setPeerPort(0, port);
    }

    private void count(PacketBatch batch) {
        DropReason reason = batch.dropReason(0);
        if (reason != null) {
            counters.drop(reason);
        } else {
            counters.add(Counter.CONTROL_FRAMES_SENT, 1);
            counters.add(Counter.UNDERLAY_SENT_PACKETS, 1);
            counters.add(Counter.UNDERLAY_SENT_BYTES, batch.length(0));
        }
    }
}
