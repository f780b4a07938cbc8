package io.dunlin.vxlan.tunnel;

import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.internal.Poller;
import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.io.linux.internal.EpollPoller;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Forwards packets between one device and the remote VTEPs of one network, without encryption. It validates each packet and
 * its source address, answers ARP and neighbor discovery, and completes the offloads that a Linux peer has left undone.
 *
 * <p>Needs Linux and native access. Confined to one thread, except for {@link #drops}. Allocates nothing per packet.
 *
 * @since 0.9.0
 */
public final class VxlanTunnel implements AutoCloseable {
    private static final int SLOTS = 64;
    private static final int SLOT_BYTES = 65_535;
    private static final int CAPACITY = 16 * PacketBatch.MAX_SEGMENTS;

    private final PacketBatch batch = new PacketBatch(SLOTS, SLOT_BYTES, CAPACITY);
    private final Counters counters = new Counters();
    private final Poller poller;

    /** A program's own step, which sees each valid IP packet just before it is forwarded. */
    @FunctionalInterface
    public interface Stage {
        /**
         * Returns whether to forward a packet. A refused one is counted as {@link DropReason#DENIED}. The packet starts with
         * its IP header, and may be a {@linkplain PacketBatch#isSuperPacket GSO packet} with a partial checksum.
         *
         * @param isInbound whether the packet comes from a remote VTEP
         */
        boolean accepts(PacketBatch batch, int index, boolean isInbound);
    }

    private VxlanTunnel(Poller poller) {
        this.poller = poller;
    }

    /**
     * Connects a device to a socket. Both remain the caller's, and must be closed after the tunnel.
     *
     * @param table returns the current table, once for each batch. It needs the network, a local route for each address of the
     *     device, and a remote route for each peer
     */
    public static VxlanTunnel open(
            PacketDevice device, LinuxUdpSocket socket, Vni vni, Supplier<ForwardingTable> table, Stage stage)
            throws IOException {
        var tunnel = new VxlanTunnel(EpollPoller.open());
        var inbound = new Inbound(tunnel.batch, device, socket, vni.value(), stage);
        var outbound = new Outbound(tunnel.batch, device, socket, vni.value(), stage);
        try {
            tunnel.poller.add(socket, _ -> inbound.run(table.get()));
            tunnel.poller.add(device, _ -> outbound.run(table.get()));
        } catch (IOException | RuntimeException e) {
            tunnel.close();
            throw e;
        }
        return tunnel;
    }

    /**
     * Waits until packets arrive or the timeout elapses, and forwards up to one batch in each direction. Call this in a loop.
     *
     * @return the number of packets received, including those that were dropped
     * @throws IOException if the device or the socket has failed for good
     */
    public int poll(Duration timeout) throws IOException {
        int received = 0;
        int ready = poller.poll(Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)));
        for (int source = 0; source < ready; source++) {
            batch.clear();
            received += poller.ready(source).run(0); // Neither direction depends on the time.
            countDrops();
        }
        return received;
    }

    private void countDrops() {
        for (int i = 0; i < batch.count(); i++) {
            DropReason reason = batch.dropReason(i);
            if (reason != null) {
                counters.drop(reason);
            }
        }
    }

    /** Returns how many packets have been dropped, by reason. */
    public Map<DropReason, Long> drops() {
        return counters.drops();
    }

    /** Releases the tunnel's buffers. Idempotent. */
    @Override
    public void close() {
        poller.close();
        batch.close();
    }
}
