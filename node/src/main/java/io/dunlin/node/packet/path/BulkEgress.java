package io.dunlin.node.packet.path;

import io.dunlin.node.packet.bulk.BulkLinks;
import io.dunlin.node.packet.bulk.SendingLink;
import io.dunlin.node.packet.transit.Transit;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.internal.PacketRoute;
import io.dunlin.vxlan.internal.PeerOffloads;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link Egress} that sends TCP packets over {@link BulkLinks}. A GSO packet is neither segmented nor summed,
 * and takes one call of the cipher. Confined to the worker's thread. Does not allocate.
 */
final class BulkEgress {
    private final BulkLinks links;
    private final Transit transit;
    private final EspOutbound esp;
    private final Counters counters;

    /** The link of each packet that waits for {@link #flush}, and null for all others. */
    private final @Nullable SendingLink[] pending;

    private final int[] pendingVni;
    private int pendingEnd;

    BulkEgress(BulkLinks links, Transit transit, EspOutbound esp, Counters counters, int capacity) {
        this.links = links;
        this.transit = transit;
        this.esp = esp;
        this.counters = counters;
        this.pending = new SendingLink[capacity];
        this.pendingVni = new int[capacity];
    }

    void clear() {
        Arrays.fill(pending, 0, pendingEnd, null);
        pendingEnd = 0;
    }

    /** Prepares an IP packet for {@link #flush}, or returns false if it does not belong on a link. */
    boolean add(PacketBatch batch, int index, long fromMac, Route.Remote to, ForwardingTable.Network network) {
        IpAddress vtep = to.vtep();
        int vni = network.vni().value();
        SendingLink link = network.isEncrypted() && batch.protocol(index) == IpProtocol.TCP
                ? links.select(vtep, vni, batch.flow(index), batch.length(index))
                : null;
        if (link == null || !esp.hasKey(vtep) || transit.paths().indirectTo(vtep.high(), vtep.low()) != null) {
            return false;
        }
        int segments = batch.isSuperPacket(index) ? keepWhole(batch, index) : 1;
        VxlanEncap.encap(batch, index, vni, fromMac, to.mac(PacketRoute.destinationLow(batch, index)));
        batch.setPeer(index, vtep.high(), vtep.low());
        esp.sealWhole(batch, index, segments);
        pending[index] = link;
        pendingVni[index] = vni;
        pendingEnd = Math.max(pendingEnd, index + 1);
        return true;
    }

    /**
     * Makes a GSO packet an ordinary one with a partial checksum, by which the receiver's {@link PeerOffloads} recognizes
     * it. ESP protects its contents. Returns the number of segments that it stands for.
     */
    private static int keepWhole(PacketBatch batch, int index) {
        int segments = PacketBatch.segmentsOf(batch.length(index), batch.segmentSize(index));
        int ip = batch.start(index);
        int tcp = batch.transport(index);
        long sum = InternetChecksum.pseudoHeader(batch.memory(), ip, IpProtocol.TCP, ip + batch.length(index) - tcp);
        batch.memory().u16(tcp + TcpHeader.CHECKSUM, InternetChecksum.partial(sum));
        batch.setRewritten(index);
        return segments;
    }

    /** Sends the prepared packets. A full link drops them, which tells their connections to slow down. */
    void flush(PacketBatch batch) {
        for (int i = 0; i < pendingEnd; i++) {
            SendingLink link = pending[i];
            if (link == null || batch.isDropped(i)) {
                continue;
            }
            if (link.send(batch, i, pendingVni[i])) {
                counters.add(Counter.LINK_SENT_PACKETS, 1);
            } else {
                batch.drop(i, DropReason.LINK_FULL);
            }
        }
        clear();
    }
}
