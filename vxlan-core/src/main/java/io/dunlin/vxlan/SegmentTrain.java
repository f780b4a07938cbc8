package io.dunlin.vxlan;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.InternetChecksum;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Ipv4Header;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.TcpHeader;
import io.dunlin.vxlan.wire.UdpHeader;

/**
 * Finds the datagrams behind a segment that were cut from the same super-packet: they are as long as it is, and their headers differ from its own only in what counts up. That is one
 * comparison of ten words for each, where {@link HeaderRun} and {@link GroCoalescer} read some forty fields. Whatever is no part of a train is left to those two.
 *
 * <p>Belongs to one thread; allocates nothing.
 */
final class SegmentTrain {
    private static final int BEFORE_IP = VxlanEncap.OVERHEAD;
    private static final int NO_CHECKSUM = 0;

    /** The leading segment's headers, from VXLAN's on. */
    private final long[] pattern = new long[PacketBatch.HEAD_ROOM / Long.BYTES];

    /** The bits of them that have to repeat. */
    private final long[] mask = new long[pattern.length];

    private int words;

    /**
     * Returns the index behind the last datagram of the train. Changes nothing.
     *
     * @param leader a segment that passed all checks and was stripped to its payload. Its headers lie before that as they arrived
     * @param headers bytes of its IP and transport header
     * @param limit the index at which the train ends at the latest
     */
    int end(PacketBatch batch, int leader, int headers, int limit) {
        int ip = batch.start(leader) - headers;
        int ipHeader = batch.transport(leader) - ip;
        boolean isTcp = batch.protocol(leader) == IpProtocol.TCP;
        int end = endOfAlike(batch, leader, BEFORE_IP + headers + batch.length(leader), limit);
        if (end == leader + 1) {
            return end;
        }
        learn(batch.memory(), ip - BEFORE_IP, BEFORE_IP + headers);
        // In several short loops: each is compiled sooner and better than one that does it all.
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
            end = endOfSummed(batch, leader, BEFORE_IP + ipHeader, end);
        }
        end = endOfPattern(batch, leader, end);
        return batch.isOpened(leader) ? end : endOfRightChecksums(batch, leader, ip, end);
    }

    /** This is the proof of bounds for all that follows. */
    private static int endOfAlike(PacketBatch batch, int leader, int length, int limit) {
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

    /** The last word may reach beyond the packet, into {@link PacketBatch#TAILROOM} at worst. */
    private void learn(Memory memory, int at, int bytes) {
        words = Math.ceilDiv(bytes, Long.BYTES);
        for (int w = 0; w < words; w++) {
            pattern[w] = memory.i64(at + w * Long.BYTES);
            mask[w] = -1L;
        }
        mask[words - 1] <<= (words * Long.BYTES - bytes) * Byte.SIZE;
    }

    /** Takes two bytes out of the comparison, at an even offset from the IP header. */
    private void ignore(int offset) {
        int at = BEFORE_IP + offset;
        mask[at / Long.BYTES] &= ~(0xffff_0000_0000_0000L >>> at % Long.BYTES * Byte.SIZE);
    }

    /** All else in the header repeats, so its checksum is right if it makes the same one's complement sum with the identification as the leader's does. */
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

    private static int endOfSummed(PacketBatch batch, int leader, int beforeUdp, int limit) {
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

    private static int endOfRightChecksums(PacketBatch batch, int leader, int leaderIp, int limit) {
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
