package io.dunlin.node.edge.gateway;

import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Fragmenter;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Queues a gateway's packets for its workloads, other than TCP segments. A packet that exceeds the network's MTU is
 * fragmented, and one that finds the queue full is dropped. Thread-safe.
 */
final class WorkloadOutput implements Consumer<IpPacket> {
    private static final int HOP_LIMIT = 64;

    private final MemoryDevice queue;
    private final Fragmenter fragmenter;
    private final BooleanSupplier isClosed;

    WorkloadOutput(MemoryDevice queue, Fragmenter fragmenter, BooleanSupplier isClosed) {
        this.queue = queue;
        this.fragmenter = fragmenter;
        this.isClosed = isClosed;
    }

    @Override
    public void accept(IpPacket packet) {
        if (!isClosed.getAsBoolean()) {
            fragmenter.cut(packet, queue::write);
        }
    }

    /** Returns the offset at which {@link #reply} expects the data, which leaves room for the headers. */
    static int dataOffset(Flow flow) {
        return IpHeader.length(flow.client()) + UdpHeader.LENGTH;
    }

    /** Sends a datagram from a flow's target to its client. Allocates only if the datagram must be fragmented. */
    void reply(Flow flow, Memory packet, int dataBytes) {
        int total = dataOffset(flow) + dataBytes;
        if (total > queue.mtu()) {
            byte[] data = packet.toArray(dataOffset(flow), dataBytes);
            accept(IpPacket.udp(flow.target(), flow.targetPort(), flow.client(), flow.clientPort(), data));
        } else if (!isClosed.getAsBoolean()) {
            int length = UdpHeader.LENGTH + dataBytes;
            int udp = IpHeader.write(packet, 0, length, HOP_LIMIT, IpProtocol.UDP, flow.target(), flow.client());
            UdpHeader.writeUnsummed(packet, udp, flow.targetPort(), flow.clientPort(), length);
            long pseudoHeader = InternetChecksum.pseudoHeader(packet, 0, IpProtocol.UDP, length);
            packet.u16(udp + UdpHeader.CHECKSUM, InternetChecksum.partial(pseudoHeader));
            InternetChecksum.complete(packet, udp, udp + UdpHeader.CHECKSUM, total);
            var _ = queue.write(packet.segment(), total);
        }
    }
}
