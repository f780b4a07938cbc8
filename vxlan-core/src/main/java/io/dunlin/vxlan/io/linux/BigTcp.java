package io.dunlin.vxlan.io.linux;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.InternetChecksum;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Ipv4Header;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.TcpHeader;

/**
 * Makes one packet beyond 64 KiB of TCP super-packets that follow each other, as Linux's own GRO does for "BIG TCP". The workload's kernel then acknowledges once, and wakes its reader once,
 * where it would for each of them (docs/adr/0035).
 *
 * <p>Such a packet says 0 for its total length, which Linux takes for TCP super-packets over IPv4 since 6.3 ({@code iph_totlen} in its include/linux/ip.h). The batch stays as it is: the
 * headers are a copy. Belongs to one thread; allocates nothing.
 */
final class BigTcp {
    /** Pieces of one packet: its headers, and the payload of each segment. */
    static final int MOST_PIECES = 512;

    /** The kernel holds a packet in 17 fragments of 32 KiB at best (MAX_SKB_FRAGS, tun_alloc_skb). */
    private static final int MOST_BYTES = 480 << 10;

    private static final int LONGEST_ORDINARY = 65_535;
    private static final int IP = VirtioNetHeader.LENGTH;
    private static final int TCP = IP + Ipv4Header.LENGTH;

    private final Memory head = Memory.allocate(PacketBatch.HEAD_ROOM);

    /** The super-packets that {@link #gather} chose last. */
    private final int[] chosen = new int[MOST_PIECES / 2];

    private int count;

    /** A bit for each super-packet that left with an earlier one, and whose own turn is still to come. */
    private final long[] sent = new long[PacketBatch.MAX_CAPACITY / Long.SIZE];

    /**
     * Gathers the super-packet at {@code first} with the next ones of its flow. They overtake packets of other flows, and none of their own.
     *
     * @param to the index behind the last packet for this device
     * @param pieces gets what is to be written, from the virtio-net header on
     * @return false if there is nothing to join
     */
    boolean gather(PacketBatch batch, int first, int to, IovecArray pieces) {
        if (!isJoinable(batch, first)) {
            return false;
        }
        int headers = Ipv4Header.LENGTH + TcpHeader.headerLength(batch.memory(), batch.transport(first));
        int payload = choose(batch, first, to, headers);
        if (headers + payload <= LONGEST_ORDINARY) {
            return false;
        }
        writeHead(batch, first, headers, payload);
        pieces.clear();
        pieces.add(head.address(), IP + headers);
        for (int k = 0; k < count; k++) {
            TcpHeader.setFlags(head, TCP, TcpHeader.flags(head, TCP) | flags(batch, chosen[k]));
            addPayload(batch, chosen[k], headers, pieces);
        }
        return true;
    }

    /** Notes that the device has taken what was gathered. */
    void sent() {
        for (int k = 1; k < count; k++) {
            sent[chosen[k] / Long.SIZE] |= 1L << chosen[k];
        }
    }

    /** Whether a packet has left with an earlier one. To be asked once for each. */
    boolean hasSent(int index) {
        long bit = sent[index / Long.SIZE] & 1L << index;
        sent[index / Long.SIZE] ^= bit;
        return bit != 0;
    }

    /** Returns the bytes of payload that it has chosen. */
    private int choose(PacketBatch batch, int first, int to, int headers) {
        int most = Math.min(MOST_BYTES, (MOST_PIECES - 1) * batch.segmentSize(first));
        int payload = payload(batch, first, headers);
        chosen[0] = first;
        count = 1;
        for (int i = following(batch, first, to); i < to; i = following(batch, i, to)) {
            if ((flags(batch, chosen[count - 1]) & TcpHeader.FLAG_FIN) != 0
                    || !follows(batch, first, i, headers, payload)
                    || payload + payload(batch, i, headers) > most) {
                break;
            }
            payload += payload(batch, i, headers);
            chosen[count++] = i;
        }
        return payload;
    }

    private static int flags(PacketBatch batch, int i) {
        return TcpHeader.flags(batch.memory(), batch.transport(i));
    }

    /** What the node has joined has no IP options, right checksums, and segments of one size but for the last. */
    private static boolean isJoinable(PacketBatch batch, int i) {
        return batch.next(i) != PacketBatch.NO_PACKET
                && batch.protocol(i) == IpProtocol.TCP
                && IpHeader.version(batch.memory(), batch.start(i)) == 4
                && (Ipv4Header.fragment(batch.memory(), batch.start(i)) & Ipv4Header.DONT_FRAGMENT) != 0;
    }

    private static int following(PacketBatch batch, int index, int to) {
        int i = index + 1;
        while (i < to && (batch.isPart(i) || batch.flow(i) != batch.flow(index))) {
            i++;
        }
        return i;
    }

    private static int payload(PacketBatch batch, int i, int headers) {
        return Ipv4Header.totalLength(batch.memory(), batch.start(i)) - headers;
    }

    /** @param before bytes of payload that have to lie between the two */
    private static boolean follows(PacketBatch batch, int first, int i, int headers, int before) {
        Memory memory = batch.memory();
        return !batch.isDropped(i)
                && isJoinable(batch, i)
                && batch.segmentSize(i) == batch.segmentSize(first)
                && before % batch.segmentSize(first) == 0
                && TcpHeader.sequence(memory, batch.transport(i))
                        == TcpHeader.sequence(memory, batch.transport(first)) + before
                && Ipv4Header.areAlike(memory, batch.start(first), batch.start(i))
                && TcpHeader.areAlike(memory, batch.transport(first), batch.transport(i), headers - Ipv4Header.LENGTH);
    }

    private void writeHead(PacketBatch batch, int first, int headers, int payload) {
        batch.memory().copyTo(head, batch.start(first), IP, headers);
        VirtioNetHeader.writeChecksum(head, 0, Ipv4Header.LENGTH, TcpHeader.CHECKSUM);
        VirtioNetHeader.writeGso(head, 0, VirtioNetHeader.GSO_TCPV4, headers, batch.segmentSize(first));
        Ipv4Header.setTotalLength(head, IP, 0);

        // A kernel that cuts it again takes all 32 bits of the length out of this sum (tcp_gso_segment).
        int bytes = headers - Ipv4Header.LENGTH + payload;
        long sum = InternetChecksum.pseudoHeaderIpv4(head, IP, IpProtocol.TCP, bytes)
                + InternetChecksum.word(bytes >>> 16);
        TcpHeader.setChecksum(head, TCP, InternetChecksum.partial(sum));
    }

    private static void addPayload(PacketBatch batch, int i, int headers, IovecArray pieces) {
        pieces.add(batch.address(i) + headers, batch.length(i) - headers);
        for (int part = batch.next(i); part != PacketBatch.NO_PACKET; part = batch.next(part)) {
            pieces.add(batch.address(part), batch.length(part));
        }
    }
}
