package io.dunlin.node.packet.path;

import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ipv6Extension;
import io.dunlin.vxlan.wire.internal.Ipv6Header;

/**
 * The stage that keeps IPv6 working on a path whose inner MTU is below 1280 bytes, such as a relayed path through a
 * VPN. IPv6 senders ignore reports of such an MTU, because every link must carry 1280 bytes (RFC 8200 section 5). The
 * stage therefore splits a packet that does not fit into IPv6 fragments, which the destination reassembles. They become
 * the segments of the packet, so the payload is not copied. Confined to the worker's thread. Does not allocate.
 */
final class Ipv6Fragments {
    static final int MIN_MTU = 1280;

    private static final int HEADERS = VxlanEncap.OVERHEAD + Ipv6Header.LENGTH;

    /** The unit of fragment offsets, in bytes. */
    private static final int UNIT = 8;

    private int fragmented;

    /**
     * Fragments an encapsulated IPv6 packet, or splits a fragment further. A GSO packet, or one with other extension
     * headers in front, is dropped.
     *
     * @param mtu the size of the largest fragment, including its IPv6 header
     */
    void split(PacketBatch batch, int index, int mtu) {
        Memory memory = batch.memory();
        int start = batch.start(index);
        int size = mtu - Ipv6Header.LENGTH - Ipv6Extension.LENGTH & -UNIT;
        if (batch.isCut(index) || !batch.canCut(PacketBatch.segmentsOf(batch.length(index), size))) {
            batch.drop(index, DropReason.TOO_BIG);
            return;
        }
        int next = Ipv6Header.nextHeader(memory, start + VxlanEncap.OVERHEAD);
        boolean isFragment = next == Ipv6Extension.FRAGMENT;
        if (Ipv6Extension.isExtension(next) && !isFragment) {
            batch.drop(index, DropReason.TOO_BIG);
            return;
        }
        int old = start + HEADERS;
        int protocol = isFragment ? Ipv6Extension.nextHeader(memory, old) : next;
        int offset = isFragment ? Ipv6Extension.fragmentOffset(memory, old) : 0;
        boolean hasMore = isFragment && Ipv6Extension.moreFragments(memory, old);
        // The flow hash keeps the identifications of different workers apart.
        int identification = isFragment ? Ipv6Extension.identification(memory, old) : batch.flow(index) + fragmented++;
        batch.setSegmentSize(index, size);
        batch.cut(index, HEADERS + (isFragment ? Ipv6Extension.LENGTH : 0), HEADERS + Ipv6Extension.LENGTH);
        for (int k = 0; k < batch.segments(index); k++) {
            int head = batch.head(index, k);
            int ip = head + VxlanEncap.OVERHEAD;
            memory.copy(start, head, HEADERS);
            memory.u8(ip + Ipv6Header.NEXT_HEADER, Ipv6Extension.FRAGMENT);
            Ipv6Header.setPayloadLength(memory, ip, Ipv6Extension.LENGTH + batch.bodyLength(index, k));
            boolean isLast = k == batch.segments(index) - 1 && !hasMore;
            Ipv6Extension.writeFragment(memory, head + HEADERS, protocol, offset + k * size, !isLast, identification);
        }
    }
}
