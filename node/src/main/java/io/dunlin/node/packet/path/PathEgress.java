package io.dunlin.node.packet.path;

import io.dunlin.node.packet.routes.PeerPath;
import io.dunlin.node.packet.transit.PathFrame;
import io.dunlin.node.packet.transit.Transit;
import io.dunlin.vxlan.internal.EspRoom;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link Egress} that handles packets for peers that are not reached directly. It encrypts them whatever
 * their network, adds the relay header if the path has a relay, and sends them to the path's first hop. Confined to the
 * worker's thread. Does not allocate.
 */
final class PathEgress {
    private final Transit transit;
    private final EspOutbound esp;

    /** The path of each packet that waits for {@link #flush}, and null for all others. */
    private final @Nullable PeerPath[] pending;

    private boolean hasPending;

    PathEgress(Transit transit, EspOutbound esp, int capacity) {
        this.transit = transit;
        this.esp = esp;
        this.pending = new PeerPath[capacity];
    }

    void clear() {
        if (hasPending) {
            hasPending = false;
            Arrays.fill(pending, null);
        }
    }

    /** Returns the path to the packet's VTEP, or null if the packet is sent there directly. */
    @Nullable
    PeerPath pathOf(PacketBatch batch, int index) {
        return transit.paths().indirectTo(batch.peerHigh(index), batch.peerLow(index));
    }

    /**
     * Prepares a VXLAN packet for {@link #flush}, or drops it.
     *
     * @return false if the packet was queued because there is no security association yet
     */
    boolean add(PacketBatch batch, int index, PeerPath path, long nowNanos) {
        path.markActive();
        PeerPath relay = path.relay();
        int header = relay == null ? 0 : PathFrame.RELAY_HEADER;
        EspContexts.Outbound key = esp.keyFor(batch, index);
        if (!path.isUsable()) {
            batch.drop(index, DropReason.NO_PATH);
        } else if (!batch.isCut(index) && !makeRoom(batch, index, header)) {
            batch.drop(index, DropReason.TOO_BIG);
        } else if (key != null) {
            esp.seal(key, batch, index, header);
        } else {
            esp.hold(batch, index, nowNanos);
            return false;
        }
        if (batch.isDropped(index)) {
            return true;
        }
        for (int k = 0; relay != null && k < batch.segments(index); k++) {
            int at = batch.isCut(index) ? batch.datagram(index, k) : batch.start(index);
            PathFrame.writeRelayHeader(batch.memory(), at, relay.route().ticketOut(), path.node());
        }
        pending[index] = path;
        hasPending = true;
        return true;
    }

    /**
     * Makes room for encryption and the relay header. Only a reply that was built in a GRO buffer can lack it, if the
     * request arrived with fewer headers than the reply needs.
     */
    private static boolean makeRoom(PacketBatch batch, int index, int header) {
        int before = header + EspRoom.BEFORE;
        int missing = Math.max(0, before - batch.headroom(index));
        if (!batch.hasRoom(index, missing + EspRoom.sealed(batch.length(index)) - EspRoom.BEFORE)) {
            return false;
        }
        batch.ensureHeadroom(index, before);
        return true;
    }

    /** Sends the prepared packets. Consecutive packets on the same path are sent in one call. */
    @SuppressWarnings("ReferenceEquality") // paths are compared by identity
    void flush(PacketBatch batch) {
        if (!hasPending) {
            return;
        }
        int from = 0;
        while (from < batch.count()) {
            PeerPath path = pending[from];
            int to = from;
            do {
                pending[to++] = null;
            } while (to < batch.count() && pending[to] == path);
            if (path != null) {
                transit.hops().send(batch, from, to, path);
            }
            from = to;
        }
        hasPending = false;
    }
}
