package io.dunlin.node.packet.capture;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A bounded, lock-free queue of captured packets from one worker to one reader. The worker publishes {@code tail} with a
 * release store that pairs with the reader's acquire load, and the reader publishes {@code head} in the same way.
 *
 * <p>A record is a header and the packet's bytes, padded to 8 bytes. It starts inside the ring but may extend into a
 * margin behind it, so that no record is split.
 */
final class CaptureRing {
    /** The value of {@link Entry#checksumFrom} if the packet's checksum is complete. */
    static final int NO_OFFLOAD = -1;

    private static final int NANOS = 0;
    private static final int DROPPED_BEFORE = 8;
    private static final int INTERFACE = 16;
    private static final int IS_OUTBOUND = 20;
    private static final int STORED = 24;
    private static final int LENGTH = 28;
    private static final int SEGMENT_SIZE = 32;
    private static final int CHECKSUM_FROM = 36;
    private static final int CHECKSUM_AT = 40;
    private static final int HEADER = 48;

    private static final int MAX_PACKET = 65_535;

    /** The number of bytes that a ring needs beyond its capacity. */
    static final int MARGIN = recordSize(MAX_PACKET);

    private final MemorySegment memory;
    private final long capacity;
    private final int snapLength;
    private final AtomicLong head = new AtomicLong();
    private final AtomicLong tail = new AtomicLong();

    /**
     * The header of a record.
     *
     * @param droppedBefore the number of the interface's packets that were dropped since its previous record
     * @param stored the number of bytes in the record
     * @param length the packet's original length
     * @param segmentSize the payload of each segment of a GSO packet, or 0
     * @param checksumFrom the offset in the packet at which a partial checksum starts, or {@link #NO_OFFLOAD}
     */
    record Entry(
            long nanos,
            long droppedBefore,
            int interfaceId,
            boolean isOutbound,
            int stored,
            int length,
            int segmentSize,
            int checksumFrom,
            int checksumAt) {}

    /** Creates an empty ring in {@code memory}, whose size is a multiple of 8 and includes the {@link #MARGIN}. */
    CaptureRing(MemorySegment memory, int snapLength) {
        this.memory = memory;
        this.capacity = memory.byteSize() - MARGIN;
        this.snapLength = snapLength;
    }

    /** Copies a packet into the ring, or counts it as dropped. Called only by the worker. Does not allocate. */
    void add(PacketBatch batch, int index, CaptureInterface where, boolean isOutbound, long nanos) {
        if (batch.isCut(index)) {
            for (int k = 0; k < batch.segments(index); k++) {
                addSegment(batch, index, k, where, isOutbound, nanos);
            }
            return;
        }
        int length = batch.totalLength(index);
        // The reader needs all of a GSO packet to segment it, and truncates each segment afterwards.
        int stored = Math.min(length, batch.isSuperPacket(index) ? MAX_PACKET : snapLength);
        long at = begin(stored, length, where, isOutbound, nanos);
        if (at < 0) {
            where.countDrops(segments(batch, index, length));
            return;
        }
        memory.set(JAVA_INT, at + SEGMENT_SIZE, batch.segmentSize(index));
        if (batch.isChecksumPartial(index)) {
            memory.set(JAVA_INT, at + CHECKSUM_FROM, batch.checksumFrom(index) - batch.start(index));
            memory.set(JAVA_INT, at + CHECKSUM_AT, batch.checksumAt(index) - batch.start(index));
        }
        int copied = 0;
        for (int part = index; copied < stored; part = batch.next(part)) {
            int bytes = Math.min(batch.length(part), stored - copied);
            MemorySegment.copy(batch.memory().segment(), batch.start(part), memory, at + HEADER + copied, bytes);
            copied += bytes;
        }
        commit(stored);
    }

    /**
     * Returns the number of packets that the reader would have made of this one. The packet may not have been validated,
     * so its headers are located by its partial checksum. Without one they count as payload, which may add a packet.
     */
    private static int segments(PacketBatch batch, int index, int length) {
        if (!batch.isSuperPacket(index)) {
            return 1;
        }
        int headers = 0;
        int transport = batch.checksumFrom(index);
        int offset = transport - batch.start(index);
        if (batch.isChecksumPartial(index) && offset >= 0 && offset + TcpHeader.LENGTH <= batch.length(index)) {
            boolean isTcp = batch.checksumAt(index) - transport == TcpHeader.CHECKSUM;
            headers = offset + (isTcp ? TcpHeader.headerLength(batch.memory(), transport) : UdpHeader.LENGTH);
        }
        int segments = PacketBatch.segmentsOf(length - headers, batch.segmentSize(index));
        return Math.clamp(segments, 1, PacketBatch.MAX_SEGMENTS);
    }

    private void addSegment(
            PacketBatch batch, int index, int k, CaptureInterface where, boolean isOutbound, long nanos) {
        int length = batch.headLength(index) + batch.bodyLength(index, k);
        int stored = Math.min(length, snapLength);
        long at = begin(stored, length, where, isOutbound, nanos);
        if (at < 0) {
            where.countDrops(1);
        } else {
            MemorySegment source = batch.memory().segment();
            int headers = Math.min(batch.headLength(index), stored);
            MemorySegment.copy(source, batch.head(index, k), memory, at + HEADER, headers);
            MemorySegment.copy(source, batch.body(index, k), memory, at + HEADER + headers, stored - headers);
            commit(stored);
        }
    }

    /** Writes the header of a record without offloads, and returns its offset, or -1 if the ring is full. */
    private long begin(int stored, int length, CaptureInterface where, boolean isOutbound, long nanos) {
        long position = tail.getPlain();
        if (position + recordSize(stored) - head.getAcquire() > capacity) {
            return -1;
        }
        long at = position % capacity;
        memory.set(JAVA_LONG, at + NANOS, nanos);
        memory.set(JAVA_LONG, at + DROPPED_BEFORE, where.takeRecentDrops());
        memory.set(JAVA_INT, at + INTERFACE, where.id());
        memory.set(JAVA_INT, at + IS_OUTBOUND, isOutbound ? 1 : 0);
        memory.set(JAVA_INT, at + STORED, stored);
        memory.set(JAVA_INT, at + LENGTH, length);
        memory.set(JAVA_INT, at + SEGMENT_SIZE, 0);
        memory.set(JAVA_INT, at + CHECKSUM_FROM, NO_OFFLOAD);
        return at;
    }

    private void commit(int stored) {
        tail.setRelease(tail.getPlain() + recordSize(stored));
    }

    /** Returns whether there is no record. Called only by the reader. */
    boolean isEmpty() {
        return head.getPlain() == tail.getAcquire();
    }

    /** Returns the time of the oldest record. Called only by the reader, on a ring that is not empty. */
    long oldestNanos() {
        return memory.get(JAVA_LONG, head.getPlain() % capacity + NANOS);
    }

    /** Removes the oldest record, and copies its bytes to {@code to}. Called as {@link #oldestNanos} is. */
    Entry take(Memory target, int to) {
        long position = head.getPlain();
        long at = position % capacity;
        var entry = new Entry(
                memory.get(JAVA_LONG, at + NANOS),
                memory.get(JAVA_LONG, at + DROPPED_BEFORE),
                memory.get(JAVA_INT, at + INTERFACE),
                memory.get(JAVA_INT, at + IS_OUTBOUND) != 0,
                memory.get(JAVA_INT, at + STORED),
                memory.get(JAVA_INT, at + LENGTH),
                memory.get(JAVA_INT, at + SEGMENT_SIZE),
                memory.get(JAVA_INT, at + CHECKSUM_FROM),
                memory.get(JAVA_INT, at + CHECKSUM_AT));
        MemorySegment.copy(memory, at + HEADER, target.segment(), to, entry.stored());
        head.setRelease(position + recordSize(entry.stored()));
        return entry;
    }

    private static int recordSize(int stored) {
        return HEADER + stored + 7 & ~7;
    }
}
