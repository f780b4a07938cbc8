package io.dunlin.vxlan;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.InternetChecksum;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Ipv4Header;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.TcpHeader;
import io.dunlin.vxlan.wire.UdpHeader;

/**
 * Finds a train: the datagrams that follow a segment and were segmented from the same GSO packet. They have the same
 * length, and their headers differ only in counters and checksums. The test compares ten words per datagram, whereas
 * {@link HeaderRun} and {@link GroCoalescer} read about forty fields. Those two classes handle all packets outside a
 * train.
 *
 * <p>Not thread-safe. Does not allocate.
 */
final class SegmentTrain {
    private static final int BEFORE_IP = VxlanEncap.OVERHEAD;
    private static final int NO_CHECKSUM = 0;

    /** The headers of the leading segment, starting with the VXLAN header. */
    private final long[] pattern = new long[PacketBatch.HEAD_ROOM / Long.BYTES];

    /** The bits of the pattern that must match. */
    private final long[] mask = new long[pattern.length];

    private int words;

    /**
     * Returns the index after the last datagram of the train. Does not modify the batch.
     *
     * @param leader a segment that passed all checks and was stripped to its payload; its original headers still
     *     precede the payload
     * @param headers the length of the leader's IP and transport headers, in bytes
     * @param limit the exclusive upper bound on the indexes to examine
     */
    int end(PacketBatch batch, int leader, int headers, int limit) {
        int ip = batch.start(leader) - headers;
        int ipHeader = batch.transport(leader) - ip;
        boolean isTcp = batch.protocol(leader) == IpProtocol.TCP;
        int end = endOfSameLengthAndOrigin(batch, leader, BEFORE_IP + headers + batch.length(leader), limit);
        if (end == leader + 1) {
            return end;
        }
        loadPattern(batch.memory(), ip - BEFORE_IP, BEFORE_IP + headers);
        // The JIT compiles several short loops sooner and better than one long loop.
        if (ipHeader == Ipv4Header.LENGTH) {
            ignore(Ipv4Header.IDENTIFICATION);
            ignore(Ipv4Header.CHECKSUM);
            end = endOfIdentifications(batch, leader, ip, end);
        }
        if (isTcp) {
            ignore(ipHeader + TcpHeader.SEQUENCE);
            ignore(ipHeader + TcpHeader.SEQUENCE + Short.BYTES);
            ignore(ipHeader + TcpHeader.CHECKSUM);
            end = endOfSequence(batch, leader, BEFORE_IP + ipHeader, end);
        } else {
            ignore(ipHeader + UdpHeader.CHECKSUM);
            end = endOfChecksummed(batch, leader, BEFORE_IP + ipHeader, end);
        }
        end = endOfPattern(batch, leader, end);
        return batch.isOpened(leader) ? end : endOfValidChecksums(batch, leader, ip, end);
    }

    /**
     * Returns the index after the datagrams with the leader's length and origin. The length check is the bounds check
     * for all later reads.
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
     * Loads the pattern and resets the mask. The last word may extend past the packet, at most into
     * {@link PacketBatch#TAILROOM}.
     */
    private void loadPattern(Memory memory, int at, int bytes) {
        words = Math.ceilDiv(bytes, Long.BYTES);
        for (int w = 0; w < words; w++) {
            pattern[w] = memory.i64(at + w * Long.BYTES);
            mask[w] = -1L;
        }
        mask[words - 1] <<= (words * Long.BYTES - bytes) * Byte.SIZE;
    }

    /** Excludes two bytes from the comparison, at an even offset from the IP header. */
    private void ignore(int offset) {
        int at = BEFORE_IP + offset;
        mask[at / Long.BYTES] &= ~(0xffff_0000_0000_0000L >>> at % Long.BYTES * Byte.SIZE);
    }

    /**
     * Checks the IPv4 identifications and header checksums. All other header fields match the leader's, so a checksum
     * is valid if its one's complement sum with the identification equals the leader's.
     */
    private static int endOfIdentifications(PacketBatch batch, int leader, int leaderIp, int limit) {
        Memory memory = batch.memory();
        int first = Ipv4Header.identification(memory, leaderIp);
        int sum = first + memory.u16(leaderIp + Ipv4Header.CHECKSUM);
        int counting = (Ipv4Header.fragment(memory, leaderIp) & Ipv4Header.DONT_FRAGMENT) == 0 ? 0xffff : 0;
        for (int i = leader + 1; i < limit; i++) {
            int ip = batch.start(i) + BEFORE_IP;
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
        while (i < limit && repeats(batch.memory(), batch.start(i))) {
            i++;
        }
        return i;
    }

    private boolean repeats(Memory memory, int at) {
        long differences = 0;
        for (int w = 0; w < words; w++) {
            differences |= (memory.i64(at + w * Long.BYTES) ^ pattern[w]) & mask[w];
        }
        return differences == 0;
    }

    private static int endOfValidChecksums(PacketBatch batch, int leader, int leaderIp, int limit) {
        Memory memory = batch.memory();
        int before = BEFORE_IP + batch.transport(leader) - leaderIp;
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
