package io.dunlin.node.packet.path;

import io.dunlin.common.pacing.FairPool;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.VxlanHeader;

/**
 * A queue of packets that cannot be encrypted yet, because there is no security association (SA) with their destination
 * VTEP. This happens when a node that starts or resumes receives traffic shortly before its key exchange completes. The
 * queue limits the number of packets, their total size and their age. Packets are stored in plaintext, and can be
 * dequeued only by {@link #drainTo}, for encryption. Networks share each of the limits by the rule of {@link FairPool}.
 *
 * <p>All VTEPs share one ring buffer in arrival order, which is also expiry order. A packet removed from the middle
 * leaves a gap until all earlier packets have been removed. Separate queues per VTEP would require allocating or
 * partitioning memory, whereas a search of the shared buffer scans at most {@value #MAX_PACKETS} entries, and only
 * while an SA is missing.
 *
 * <p>Confined to the worker's thread. The buffer is allocated when the first packet is queued, and nothing is allocated
 * after that.
 */
public final class HeldPackets {
    private static final Memory NONE = Memory.of(new byte[0]);

    /**
     * How long a packet may wait for a security association, in nanoseconds. Key agreement takes a few round trips, but a
     * starting JVM may be short of CPU time, and nothing retransmits a datagram. It is shorter than a TCP attempt of
     * {@code explain}, which looks for the drop.
     */
    public static final long MAX_AGE_NANOS = 2_000_000_000;

    /**
     * The maximum number of queued packets and bytes per destination VTEP. This is enough for the initial packets of
     * new flows, but not for sustained traffic. A lone network's share holds the largest GSO packet.
     */
    static final int MAX_PACKETS_PER_PEER = 160;

    static final int MAX_BYTES_PER_PEER = 128 << 10;

    /** The maximum number of queued packets and bytes per worker, across all VTEPs. */
    static final int MAX_PACKETS = 1024;

    static final int MAX_BYTES = 1 << 20;

    // Per-packet metadata, stored as a ring buffer in parallel arrays. The live entries are at indexes first to first +
    // count.
    private final long[] peerHigh = new long[MAX_PACKETS];
    private final long[] peerLow = new long[MAX_PACKETS];
    private final long[] sinceNanos = new long[MAX_PACKETS];
    private final int[] offset = new int[MAX_PACKETS];
    private final int[] length = new int[MAX_PACKETS];
    private final int[] flow = new int[MAX_PACKETS];
    private final int[] vni = new int[MAX_PACKETS];
    private final boolean[] isRemoved = new boolean[MAX_PACKETS];
    private int first;
    private int count;

    private Memory memory = NONE;

    /**
     * The buffer offset at which the next packet is written. If the packet does not fit there, the ring buffer wraps
     * around to offset 0.
     */
    private int end;

    private Listener listener = (_, _) -> {};

    /** Is notified when a packet is queued for a VTEP that had none waiting. */
    public interface Listener {
        void onFirstPacket(long vtepHigh, long vtepLow);
    }

    public void reportTo(Listener target) {
        listener = target;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Returns when the oldest packet expires. The value is meaningless if the queue is empty. */
    public long dueNanos() {
        return sinceNanos[first] + MAX_AGE_NANOS;
    }

    /**
     * Copies a packet that starts with its VXLAN header into the queue. For a segmented packet, either all segments are
     * queued or none.
     *
     * @return false if the queue has no space for the packet
     */
    boolean hold(PacketBatch batch, int index, long nowNanos) {
        int segments = batch.segments(index);
        int network = VxlanHeader.vni(batch.memory(), batch.isCut(index) ? batch.head(index, 0) : batch.start(index));
        if (!allows(batch, index, network, true) || !allows(batch, index, network, false)) {
            return false;
        }
        boolean isFirst = !holds(batch.peerHigh(index), batch.peerLow(index));
        int countBefore = count;
        int endBefore = end;
        for (int k = 0; k < segments; k++) {
            boolean isSegmented = batch.isCut(index);
            int bytes = isSegmented ? batch.headLength(index) + batch.bodyLength(index, k) : batch.length(index);
            int at = findSpace(bytes);
            if (at < 0) {
                count = countBefore;
                end = endBefore;
                return false;
            }
            add(batch, index, network, at, bytes, nowNanos);
            if (isSegmented) {
                batch.memory().copyTo(memory, batch.head(index, k), at, batch.headLength(index));
                batch.memory()
                        .copyTo(memory, batch.body(index, k), at + batch.headLength(index), batch.bodyLength(index, k));
            } else {
                batch.memory().copyTo(memory, batch.start(index), at, bytes);
            }
        }
        if (isFirst) {
            listener.onFirstPacket(batch.peerHigh(index), batch.peerLow(index));
        }
        return true;
    }

    private boolean holds(long high, long low) {
        for (int i = 0; i < count; i++) {
            int at = first + i & MAX_PACKETS - 1;
            if (!isRemoved[at] && peerLow[at] == low && peerHigh[at] == high) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a packet fits its network's share of the limits of its VTEP, or of those of the worker. */
    private boolean allows(PacketBatch batch, int index, int network, boolean isForPeer) {
        int packets = batch.segments(index);
        int bytes = batch.totalLength(index);
        int otherPackets = 0;
        int otherBytes = 0;
        for (int i = 0; i < count; i++) {
            int at = first + i & MAX_PACKETS - 1;
            // A gap still takes space in the worker's buffer.
            if (isForPeer
                    && (isRemoved[at]
                            || peerLow[at] != batch.peerLow(index)
                            || peerHigh[at] != batch.peerHigh(index))) {
                continue;
            }
            if (vni[at] == network) {
                packets++;
                bytes += length[at];
            } else {
                otherPackets++;
                otherBytes += length[at];
            }
        }
        return packets <= FairPool.limit(isForPeer ? MAX_PACKETS_PER_PEER : MAX_PACKETS, otherPackets)
                && bytes <= FairPool.limit(isForPeer ? MAX_BYTES_PER_PEER : MAX_BYTES, otherBytes);
    }

    /** Returns the offset of a contiguous free area of the given size, or -1 if there is none. */
    private int findSpace(int bytes) {
        if (count == 0) {
            return 0;
        }
        int begin = offset[first];
        if (end <= begin) { // the buffer has wrapped around
            return end + bytes <= begin ? end : -1;
        }
        if (end + bytes <= MAX_BYTES) {
            return end;
        }
        return bytes <= begin ? 0 : -1;
    }

    private void add(PacketBatch batch, int index, int network, int at, int bytes, long nowNanos) {
        if (memory == NONE) {
            memory = Memory.allocate(MAX_BYTES);
        }
        int entry = first + count & MAX_PACKETS - 1;
        peerHigh[entry] = batch.peerHigh(index);
        peerLow[entry] = batch.peerLow(index);
        flow[entry] = batch.flow(index);
        vni[entry] = network;
        sinceNanos[entry] = nowNanos;
        offset[entry] = at;
        length[entry] = bytes;
        isRemoved[entry] = false;
        end = at + bytes;
        count++;
    }

    /**
     * Moves queued packets into the batch if a security association now exists for their destination VTEP. Packets are
     * moved in arrival order until the batch is full.
     */
    void drainTo(PacketBatch into, EspContexts contexts) {
        for (int i = 0; i < count && !into.isFull(); i++) {
            int at = first + i & MAX_PACKETS - 1;
            if (!isRemoved[at] && contexts.outbound(peerHigh[at], peerLow[at]) != null) {
                memory.copyTo(into.memory(), offset[at], into.nextStart(), length[at]);
                int index = into.append(length[at]);
                into.setPeer(index, peerHigh[at], peerLow[at]);
                into.setFlow(index, flow[at]);
                isRemoved[at] = true;
            }
        }
        closeGaps();
    }

    /**
     * Drops expired packets.
     *
     * @return the number of dropped packets
     */
    int expire(long nowNanos) {
        int expired = 0;
        while (count > 0 && nowNanos - dueNanos() >= 0) {
            isRemoved[first] = true;
            expired++;
            closeGaps();
        }
        return expired;
    }

    private void closeGaps() {
        while (count > 0 && isRemoved[first]) {
            first = first + 1 & MAX_PACKETS - 1;
            count--;
        }
    }
}
