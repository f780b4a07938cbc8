package io.dunlin.node.packet.path;

import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;

/**
 * Fragments the copy of an IPv4 multicast packet whose path has a lower MTU than its network (RFC 791 section 3.2). It
 * ignores the Don't Fragment flag, which Linux sets by default: no ICMP error may answer multicast, so the sender could
 * never learn the path's MTU. The fragments become the segments of the packet, as in {@link Ipv6Fragments}. Confined to
 * the worker's thread. Does not allocate.
 */
final class Ipv4Fragments {
    /** The unit of fragment offsets, in bytes. */
    private static final int UNIT = 8;

    private int fragmented;

    /**
     * Fragments an encapsulated IPv4 packet, or splits a fragment further. Every fragment repeats the options.
     *
     * @param mtu the size of the largest fragment, including its IPv4 header
     */
    void split(PacketBatch batch, int index, int mtu) {
        Memory memory = batch.memory();
        int start = batch.start(index);
        int old = start + VxlanEncap.OVERHEAD;
        int header = Ipv4Header.headerLength(memory, old);
        int size = mtu - header & -UNIT;
        if (size <= 0 || PacketBatch.segmentsOf(batch.length(index), size) > PacketBatch.MAX_SEGMENTS) {
            batch.drop(index, DropReason.TOO_BIG);
            return;
        }
        int fragment = Ipv4Header.fragment(memory, old);
        // A packet that may not be fragmented has no meaningful identification (RFC 6864 section 4.1).
        int identification = (fragment & Ipv4Header.DONT_FRAGMENT) == 0 || Ipv4Header.isFragment(memory, old)
                ? Ipv4Header.identification(memory, old)
                : batch.flow(index) + fragmented++ & 0xffff;
        int headers = VxlanEncap.OVERHEAD + header;
        batch.setSegmentSize(index, size);
        batch.cut(index, headers, headers);
        for (int k = 0; k < batch.segments(index); k++) {
            int ip = batch.head(index, k) + VxlanEncap.OVERHEAD;
            int more = k < batch.segments(index) - 1 ? Ipv4Header.MORE_FRAGMENTS : fragment & Ipv4Header.MORE_FRAGMENTS;
            memory.copy(start, batch.head(index, k), headers);
            memory.u16(ip + Ipv4Header.TOTAL_LENGTH, header + batch.bodyLength(index, k));
            memory.u16(ip + Ipv4Header.IDENTIFICATION, identification);
            memory.u16(ip + Ipv4Header.FRAGMENT, more | (fragment & Ipv4Header.OFFSET_MASK) + k * size / UNIT);
            memory.u16(ip + Ipv4Header.CHECKSUM, 0);
            memory.u16(ip + Ipv4Header.CHECKSUM, InternetChecksum.finish(InternetChecksum.sum(memory, ip, header)));
        }
    }
}
