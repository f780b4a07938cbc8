package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * Finds consecutive received datagrams that were segmented from the same GSO packet, so that they can be coalesced in
 * bulk. Such datagrams have the same length, and their headers differ only in sequence numbers, IP identifications and
 * checksums. This class compares ten 64-bit words per datagram, whereas {@link HeaderRun} and {@link GroCoalescer},
 * which handle all other packets, read about forty header fields.
 *
 * <p>Not thread-safe. Does not allocate.
 */
final class GsoSegmentMatcher {
    private static final int IP_OFFSET = VxlanEncap.OVERHEAD;
    private static final int NO_CHECKSUM = 0;

    /**
     * The headers of the first segment, starting with the VXLAN header. Later datagrams are compared against these
     * bytes.
     */
    private final long[] pattern = new long[PacketBatch.HEAD_ROOM / Long.BYTES];

    /** A bit mask that selects the header bits to compare. */
    private final long[] mask = new long[pattern.length];

    private int words;

    /**
     * Scans the datagrams after {@code leader} for further segments of the same GSO packet. Returns the index after the
     * last consecutive match. Does not modify the batch.
     *
     * @param leader the index of the reference segment. It has passed all checks and was stripped to its payload, but
     *     its original headers still precede the payload in memory
     * @param headers the length of that segment's IP and transport headers, in bytes
     * @param limit the exclusive upper bound on the indexes to examine
     */
    int end(PacketBatch batch, int leader, int headers, int limit) {
        int ip = batch.start(leader) - headers;
        int ipHeader = batch.transport(leader) - ip;
        boolean isTcp = batch.protocol(leader) == IpProtocol.TCP;
        int end = endOfSameLengthAndOrigin(batch, leader, IP_OFFSET + headers + batch.length(leader), limit);
        if (end == leader + 1) {
            return end;
        }
        loadPattern(batch.memory(), ip - IP_OFFSET, IP_OFFSET + headers);
        // Use several short loops: the JIT compiles them earlier and optimizes them better than one long loop.
        if (ipHeader == Ipv4Header.LENGTH) {
            ignore(Ipv4Header.IDENTIFICATION);
            ignore(Ipv4Header.CHECKSUM);
            end = endOfIdentifications(batch, leader, ip, end);
        }
        if (isTcp) {
            ignore(ipHeader + TcpHeader.SEQUENCE);
            ignore(ipHeader + TcpHeader.SEQUENCE + Short.BYTES);
            ignore(ipHeader + TcpHeader.CHECKSUM);
            end = endOfSequence(batch, leader, IP_OFFSET + ipHeader, end);
        } else {
            ignore(ipHeader + UdpHeader.CHECKSUM);
            end = endOfChecksummed(batch, leader, IP_OFFSET + ipHeader, end);
        }
        end = endOfPattern(batch, leader, end);
        return batch.isOpened(leader) ? end : endOfValidChecksums(batch, leader, ip, end);
    }

    /**
     * Returns the index of the first datagram whose length or sender differs from that of the reference segment,
     * {@code leader}. The length comparison also serves as the bounds check for all later reads.
     */
    private static int endOfSameLengthAndOrigin(PacketBatch batch, int leader, int length, int limit) {
        int i = leader + 1;
        while (i < limit
                && batch.length(i) == length
                && !batch.isDropped(i)
                && !batch.isSuperPacket(i)
                && batch.cameAlike(i, leader)
                && batch.peerLow(i) == batch.peerLow(leader)
                && batch.peerHigh(i) == batch.peerHigh(leader)) {
            i++;
        }
        return i;
    }

    /**
     * Copies the reference headers into {@link #pattern} and resets the comparison mask. The last 8-byte read may
     * extend past the packet, at most into the {@link PacketBatch#TAILROOM}.
     */
    private void loadPattern(Memory memory, int at, int bytes) {
        words = Math.ceilDiv(bytes, Long.BYTES);
        for (int w = 0; w < words; w++) {
            pattern[w] = memory.i64(at + w * Long.BYTES);
            mask[w] = -1L;
        }
        mask[words - 1] <<= (words * Long.BYTES - bytes) * Byte.SIZE;
    }

    /** Excludes a 16-bit field from the header comparison. The offset is relative to the IP header and must be even. */
    private void ignore(int offset) {
        int at = IP_OFFSET + offset;
        mask[at / Long.BYTES] &= ~(0xffff_0000_0000_0000L >>> at % Long.BYTES * Byte.SIZE);
    }

    /**
     * Returns the index of the first datagram with an unexpected IPv4 identification or an invalid header checksum. All
     * other IPv4 header fields equal those of the reference segment, {@code leader}. A checksum is therefore valid if
     * the one's complement sum of the identification and the checksum is the same in both headers.
     */
    private static int endOfIdentifications(PacketBatch batch, int leader, int leaderIp, int limit) {
        Memory memory = batch.memory();
        int first = Ipv4Header.identification(memory, leaderIp);
        int sum = first + memory.u16(leaderIp + Ipv4Header.CHECKSUM);
        int counting = (Ipv4Header.fragment(memory, leaderIp) & Ipv4Header.DONT_FRAGMENT) == 0 ? 0xffff : 0;
        for (int i = leader + 1; i < limit; i++) {
            int ip = batch.start(i) + IP_OFFSET;
            int identification = Ipv4Header.identification(memory, ip);
            if ((identification - first - (i - leader) & counting) != 0
                    || (identification + memory.u16(ip + Ipv4Header.CHECKSUM) - sum) % 0xffff != 0) {
                return i;
            }
        }
        return limit;
    }

    private static int endOfSequence(PacketBatch batch, int leader, int beforeTcp, int limit) {
        Memory memory = batch.memory();
        int first = TcpHeader.sequence(memory, batch.transport(leader));
        int payload = batch.length(leader);
        int i = leader + 1;
        while (i < limit && TcpHeader.sequence(memory, batch.start(i) + beforeTcp) == first + (i - leader) * payload) {
            i++;
        }
        return i;
    }

    private static int endOfChecksummed(PacketBatch batch, int leader, int beforeUdp, int limit) {
        int i = leader + 1;
        while (i < limit && UdpHeader.checksum(batch.memory(), batch.start(i) + beforeUdp) != NO_CHECKSUM) {
            i++;
        }
        return i;
    }

    private int endOfPattern(PacketBatch batch, int leader, int limit) {
        int i = leader + 1;
        while (i < limit && matchesPattern(batch.memory(), batch.start(i))) {
            i++;
        }
        return i;
    }

    private boolean matchesPattern(Memory memory, int at) {
        long differences = 0;
        for (int w = 0; w < words; w++) {
            differences |= (memory.i64(at + w * Long.BYTES) ^ pattern[w]) & mask[w];
        }
        return differences == 0;
    }

    private static int endOfValidChecksums(PacketBatch batch, int leader, int leaderIp, int limit) {
        Memory memory = batch.memory();
        int before = IP_OFFSET + batch.transport(leader) - leaderIp;
        int bytes = batch.start(leader) + batch.length(leader) - batch.transport(leader);
        long pseudoHeader = InternetChecksum.pseudoHeader(memory, leaderIp, batch.protocol(leader), bytes);
        int i = leader + 1;
        while (i < limit
                && InternetChecksum.isRight(
                        pseudoHeader + InternetChecksum.sum(memory, batch.start(i) + before, bytes))) {
            i++;
        }
        return i;
    }
}
