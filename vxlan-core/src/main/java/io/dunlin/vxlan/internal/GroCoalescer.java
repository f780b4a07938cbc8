package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.io.internal.KernelRelease;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.util.Arrays;

/**
 * Implements generic receive offload (GRO): coalesces consecutive segments of a flow within one batch into a single
 * large packet for a device. This is the inverse of {@link Segmenter}. Segmenting the result yields the original
 * segments, except for the identification of IPv4 packets with the DF flag, which has no meaning (RFC 6864).
 *
 * <p>A packet is coalesced with the preceding ones if
 * <ul>
 *   <li>it carries a TCP or UDP payload over IPv4 without options or IPv6 without extension headers, and is not a
 *       fragment
 *   <li>its headers match except for lengths, checksums, identification and sequence number; the TCP sequence number
 *       must be contiguous, and so must the IPv4 identification unless DF is set
 *   <li>it has no TCP flags other than ACK, ECE, PSH and FIN; PSH or FIN completes the GRO packet
 *   <li>it is no longer than the first segment; a shorter segment completes the GRO packet
 *   <li>its checksum and that of the first segment are valid or {@linkplain PacketBatch#isChecksumPartial partial},
 *       because the receiving kernel will not verify them again. UDP without a checksum is not coalesced. Checksums of
 *       {@linkplain PacketBatch#isOpened decrypted} packets are not verified, because authentication has already shown
 *       that the underlay did not modify them.
 * </ul>
 *
 * <p>Up to {@value #BUCKETS} interleaved flows are coalesced at the same time. Packets within a flow are never reordered:
 * a packet that cannot be coalesced completes the flow's pending GRO packet.
 *
 * <p>Not thread-safe: each worker has its own instance.
 */
public final class GroCoalescer {
    private static final int BUCKETS = 16;
    private static final int NO_CHECKSUM = 0;
    private static final int MAX_PACKET = 65_535;

    private static final int LAST_SEGMENT_FLAGS = TcpHeader.FLAG_PSH | TcpHeader.FLAG_FIN;

    // The state of the GRO packets under construction, one per hash bucket. The flow hash selects the bucket.
    private final int[] first = new int[BUCKETS];
    private final int[] last = new int[BUCKETS];
    private final int[] network = new int[BUCKETS];
    /** The header length of each segment, in bytes. */
    private final int[] headers = new int[BUCKETS];

    private final int[] segmentCounts = new int[BUCKETS];
    private final int[] payload = new int[BUCKETS];
    private final int[] nextSequence = new int[BUCKETS];
    private final int[] nextIdentification = new int[BUCKETS];
    private final boolean[] verified = new boolean[BUCKETS];

    /** The batch index of each GRO packet's first segment. Packets that consist of a single segment are not listed. */
    private final int[] coalesced;

    private final GsoSegmentMatcher segmentMatcher = new GsoSegmentMatcher();
    private final int maxDatagrams;
    private int coalescedCount;
    private long segments;

    /**
     * Creates a coalescer with the limits of the running kernel.
     *
     * @param capacity the capacity of the batches to be processed
     */
    public GroCoalescer(int capacity) {
        this(capacity, KernelRelease.here().maxDatagrams());
    }

    /**
     * Creates a coalescer with an explicit limit for UDP.
     *
     * @param maxDatagrams the maximum number of UDP datagrams in one GRO packet
     */
    public GroCoalescer(int capacity, int maxDatagrams) {
        this.maxDatagrams = maxDatagrams;
        coalesced = new int[capacity];
        begin();
    }

    /** Resets the state for a new batch. */
    public void begin() {
        Arrays.fill(first, PacketBatch.NO_PACKET);
        coalescedCount = 0;
        segments = 0;
    }

    /**
     * Coalesces a packet that passed {@link IpCheck} with the preceding ones if possible. Otherwise the packet is left
     * unchanged, and later packets may be coalesced with it.
     *
     * @param vni the packet's network, needed because different networks may use the same addresses
     */
    public void add(PacketBatch batch, int index, int vni) {
        int bucket = bucket(batch.flow(index));
        int headerLength = coalescibleHeaderLength(batch, index);
        if (headerLength == 0) {
            first[bucket] = PacketBatch.NO_PACKET;
            return;
        }
        if (first[bucket] != PacketBatch.NO_PACKET
                && network[bucket] == vni
                && hasMatchingHeaders(batch, index, bucket, headerLength)
                && follows(batch, index, bucket)) {
            if (!verified[bucket]) {
                verified[bucket] = isChecksumValid(batch, first[bucket]);
            }
            if (verified[bucket]) {
                coalesceIfChecksumValid(batch, index, bucket);
                return;
            }
        }
        startGroPacket(batch, index, bucket, headerLength, vni);
    }

    /**
     * A faster variant of {@link #add} that skips redundant header comparisons. {@link HeaderRun} must already have
     * matched this packet's headers against those of the previously added packet.
     */
    public void addRepeating(PacketBatch batch, int index, int vni) {
        int bucket = bucket(batch.flow(index));
        if (first[bucket] != PacketBatch.NO_PACKET && verified[bucket] && follows(batch, index, bucket)) {
            coalesceIfChecksumValid(batch, index, bucket);
        } else {
            add(batch, index, vni);
        }
    }

    /**
     * Bulk-coalesces the datagrams that directly follow the given packet, as long as they are segments of the same GSO
     * packet. These datagrams must still start with their VXLAN headers; they skip all other packet processing.
     *
     * @param index the packet just passed to {@link #addRepeating}
     * @return the index after the last coalesced packet
     */
    public int addTrain(PacketBatch batch, int index) {
        int bucket = bucket(batch.flow(index));
        if (first[bucket] == PacketBatch.NO_PACKET || !batch.isPart(index) || batch.isChecksumPartial(index)) {
            return index + 1;
        }
        int bytes = batch.length(index);
        int maxSegments = batch.protocol(index) == IpProtocol.TCP ? PacketBatch.MAX_SEGMENTS : maxDatagrams;
        int remaining =
                Math.min(maxSegments - segmentCounts[bucket], (MAX_PACKET - headers[bucket] - payload[bucket]) / bytes);
        int end = segmentMatcher.end(batch, index, headers[bucket], Math.min(batch.count(), index + 1 + remaining));
        for (int i = index + 1; i < end; i++) {
            batch.strip(i, VxlanEncap.OVERHEAD + headers[bucket]);
            batch.join(first[bucket], i - 1, i);
        }
        advance(bucket, end - 1, end - 1 - index, bytes);
        return end;
    }

    private void advance(int bucket, int lastPart, int count, int bytesOfEach) {
        last[bucket] = lastPart;
        segmentCounts[bucket] += count;
        payload[bucket] += count * bytesOfEach;
        nextSequence[bucket] += count * bytesOfEach;
        nextIdentification[bucket] = nextIdentification[bucket] + count & 0xffff;
        segments += count;
    }

    private static int bucket(int flow) {
        return (flow ^ flow >>> 16) & BUCKETS - 1;
    }

    /** Returns the packet's header length in bytes, or 0 if the packet cannot be coalesced. */
    private static int coalescibleHeaderLength(PacketBatch batch, int index) {
        if (batch.isSuperPacket(index)) {
            return 0;
        }
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int transport = batch.transport(index);
        if (IpHeader.version(memory, ip) == 4) {
            if (transport != ip + Ipv4Header.LENGTH || Ipv4Header.isFragment(memory, ip)) {
                return 0;
            }
        } else if (transport != ip + Ipv6Header.LENGTH) {
            return 0;
        }
        int bytes = batch.length(index) - (transport - ip);
        boolean joinable = switch (batch.protocol(index)) {
            case IpProtocol.TCP -> {
                int flags = TcpHeader.flags(memory, transport) & ~(LAST_SEGMENT_FLAGS | TcpHeader.FLAG_ECE);
                yield flags == TcpHeader.FLAG_ACK && TcpHeader.headerLength(memory, transport) < bytes;
            }
            case IpProtocol.UDP ->
                UdpHeader.datagramLength(memory, transport) == bytes
                        && bytes > UdpHeader.LENGTH
                        && UdpHeader.checksum(memory, transport) != NO_CHECKSUM;
            default -> false;
        };
        return joinable ? Segmenter.headers(batch, index) : 0;
    }

    /**
     * Returns whether the packet's IP header and ports match those of the pending GRO packet. {@link HeaderRun}
     * compares the same fields.
     */
    private boolean hasMatchingHeaders(PacketBatch batch, int index, int bucket, int headerLength) {
        Memory memory = batch.memory();
        int head = first[bucket];
        int ip = batch.start(index);
        int headIp = batch.start(head);
        boolean ipv4 = IpHeader.version(memory, ip) == 4;
        return batch.protocol(index) == batch.protocol(head)
                && ipv4 == (IpHeader.version(memory, headIp) == 4)
                && headerLength == headers[bucket]
                && (ipv4 ? Ipv4Header.areAlike(memory, headIp, ip) : Ipv6Header.areAlike(memory, headIp, ip))
                && UdpHeader.ports(memory, batch.transport(index)) == UdpHeader.ports(memory, batch.transport(head));
    }

    /**
     * Returns whether a packet is the next in-order segment of the pending GRO packet and fits within the GRO size
     * limits. The caller has already checked that the headers match.
     */
    private boolean follows(PacketBatch batch, int index, int bucket) {
        Memory memory = batch.memory();
        int head = first[bucket];
        int ip = batch.start(index);
        int transport = batch.transport(index);
        int bytes = batch.length(index) - headers[bucket];
        if (bytes <= 0
                || bytes > batch.length(head) - headers[bucket]
                || segmentCounts[bucket] == PacketBatch.MAX_SEGMENTS
                || headers[bucket] + payload[bucket] + bytes > MAX_PACKET) {
            return false;
        }
        if (IpHeader.version(memory, ip) == 4
                && (Ipv4Header.fragment(memory, ip) & Ipv4Header.DONT_FRAGMENT) == 0
                && Ipv4Header.identification(memory, ip) != nextIdentification[bucket]) {
            return false;
        }
        return batch.protocol(head) == IpProtocol.TCP
                ? TcpHeader.sequence(memory, transport) == nextSequence[bucket]
                        && TcpHeader.areAlike(
                                memory, batch.transport(head), transport, headers[bucket] - (transport - ip))
                : segmentCounts[bucket] < maxDatagrams
                        && UdpHeader.datagramLength(memory, transport) == UdpHeader.LENGTH + bytes
                        && UdpHeader.checksum(memory, transport) != NO_CHECKSUM;
    }

    private void coalesceIfChecksumValid(PacketBatch batch, int index, int bucket) {
        if (isChecksumValid(batch, index)) {
            coalesce(batch, index, bucket);
        } else {
            first[bucket] = PacketBatch.NO_PACKET;
        }
    }

    private static boolean isChecksumValid(PacketBatch batch, int index) {
        if (batch.isOpened(index) || batch.isChecksumPartial(index)) {
            return true;
        }
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int transport = batch.transport(index);
        int bytes = batch.length(index) - (transport - ip);
        return InternetChecksum.isRight(InternetChecksum.pseudoHeader(memory, ip, batch.protocol(index), bytes)
                + InternetChecksum.sum(memory, transport, bytes));
    }

    private void coalesce(PacketBatch batch, int index, int bucket) {
        Memory memory = batch.memory();
        int head = first[bucket];
        int bytes = batch.length(index) - headers[bucket];
        if (segmentCounts[bucket] == 1) {
            batch.setSegmentSize(head, payload[bucket]);
            coalesced[coalescedCount++] = head;
            segments++;
        }
        boolean ends = bytes < batch.segmentSize(head);
        if (batch.protocol(index) == IpProtocol.TCP) {
            int ending = TcpHeader.flags(memory, batch.transport(index)) & LAST_SEGMENT_FLAGS;
            if (ending != 0) {
                int transport = batch.transport(head);
                TcpHeader.setFlags(memory, transport, TcpHeader.flags(memory, transport) | ending);
                ends = true;
            }
        }
        batch.strip(index, headers[bucket]);
        batch.join(head, last[bucket], index);
        advance(bucket, index, 1, bytes);
        if (ends) {
            first[bucket] = PacketBatch.NO_PACKET;
        }
    }

    private void startGroPacket(PacketBatch batch, int index, int bucket, int headerLength, int vni) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int transport = batch.transport(index);
        boolean tcp = batch.protocol(index) == IpProtocol.TCP;
        if (tcp && (TcpHeader.flags(memory, transport) & LAST_SEGMENT_FLAGS) != 0) {
            first[bucket] = PacketBatch.NO_PACKET;
            return;
        }
        first[bucket] = index;
        last[bucket] = index;
        segmentCounts[bucket] = 1;
        network[bucket] = vni;
        headers[bucket] = headerLength;
        verified[bucket] = false;
        payload[bucket] = batch.length(index) - headerLength;
        nextSequence[bucket] = tcp ? TcpHeader.sequence(memory, transport) + payload[bucket] : 0;
        nextIdentification[bucket] =
                IpHeader.version(memory, ip) == 4 ? Ipv4Header.identification(memory, ip) + 1 & 0xffff : 0;
    }

    /**
     * Finalizes the headers of all GRO packets in the batch. Their transport checksums are left partial, as devices
     * expect.
     */
    public void finish(PacketBatch batch) {
        Memory memory = batch.memory();
        for (int i = 0; i < coalescedCount; i++) {
            int head = coalesced[i];
            int ip = batch.start(head);
            int transport = batch.transport(head);
            int total = batch.totalLength(head);
            int transportBytes = total - (transport - ip);
            if (IpHeader.version(memory, ip) == 4) {
                Ipv4Header.setTotalLength(memory, ip, total);
            } else {
                Ipv6Header.setPayloadLength(memory, ip, transportBytes);
            }
            int protocol = batch.protocol(head);
            int partial = InternetChecksum.partial(InternetChecksum.pseudoHeader(memory, ip, protocol, transportBytes));
            if (protocol == IpProtocol.TCP) {
                TcpHeader.setChecksum(memory, transport, partial);
                batch.setChecksumPartial(head, transport, transport + TcpHeader.CHECKSUM);
            } else {
                UdpHeader.setDatagramLength(memory, transport, transportBytes);
                UdpHeader.setChecksum(memory, transport, partial);
                batch.setChecksumPartial(head, transport, transport + UdpHeader.CHECKSUM);
            }
        }
    }

    /** Returns the number of segments coalesced in this batch. */
    public long joinedSegments() {
        return segments;
    }
}
