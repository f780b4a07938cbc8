package io.dunlin.node.packet.shaping;

import io.dunlin.common.pacing.FairPool;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The packets of one endpoint that wait for a {@link Pacer}, in one direction and on one worker. They are copied into
 * a ring, which is borrowed from the {@link Shaper} only while packets wait. Thread-safe, because any worker delivers to a
 * device that has a single queue.
 */
final class ShapingQueue {
    // The header of a record. Its offsets into the packet are relative to the packet's start.
    private static final int DEPARTURE = 0;
    private static final int LENGTH = 8;
    private static final int SEGMENT_SIZE = 12;
    private static final int CHECKSUM_FROM = 16;
    private static final int CHECKSUM_AT = 20;
    private static final int TRANSPORT = 24;
    private static final int PROTOCOL = 28;
    private static final int FLAGS = 29;
    private static final int HEADER = 32;

    private static final int PARTIAL_CHECKSUM = 1;
    private static final int OUTSIDE = 2;
    private static final int HAS_TRANSPORT = 4;

    /** The IP and TCP headers that each further segment of a GSO packet is charged for. */
    private static final int SEGMENT_HEADERS = 60;

    private static final int NOT_WRAPPED = -1;

    private final Pacer pacer;
    private final Shaper shaper;

    // Guarded by this. The ring is null while the queue is empty.
    private @Nullable Memory ring;
    private int head;
    private int tail;
    private int wrappedAt = NOT_WRAPPED;
    private int drops;

    /** The network's share of the rings, or null unless the queue is open. */
    private FairPool.@Nullable Share share;

    ShapingQueue(Pacer pacer, Shaper shaper) {
        this.pacer = pacer;
        this.shaper = shaper;
    }

    /** Charges for a range of packets if all of them may depart at once, and returns whether they may. */
    synchronized boolean tryPass(PacketBatch batch, int from, int to, long nowNanos) {
        if (ring != null) {
            return false;
        }
        long bytes = 0;
        for (int i = from; i < to; i++) {
            if (!batch.isDropped(i)) {
                bytes += batch.isCut(i) ? batch.totalLength(i) : wireLength(batch, i);
            }
        }
        return pacer.tryTake(bytes, nowNanos);
    }

    private static int wireLength(PacketBatch batch, int i) {
        int further = batch.isSuperPacket(i) ? batch.length(i) / batch.segmentSize(i) : 0;
        return batch.length(i) + further * SEGMENT_HEADERS;
    }

    /** Queues a packet, or as many of its segments as fit. If nothing fits, the packet is marked as dropped. */
    synchronized void offer(PacketBatch batch, int i, long nowNanos) {
        int segments = batch.segments(i);
        int queued = 0;
        while (queued < segments && offer(batch, i, queued, nowNanos)) {
            queued++;
        }
        if (queued == 0) {
            batch.drop(i, DropReason.ENDPOINT_RATE_LIMIT);
        } else {
            drops += segments - queued;
        }
    }

    private boolean offer(PacketBatch batch, int i, int k, long nowNanos) {
        boolean isCut = batch.isCut(i);
        int length = isCut ? batch.headLength(i) + batch.bodyLength(i, k) : batch.length(i);
        Memory memory = ring != null || share == null ? ring : shaper.borrowRing(share);
        if (memory == null) {
            return false;
        }
        int at = placeFor(recordSize(length));
        long delay = at < 0 ? Pacer.REFUSED : pacer.reserve(isCut ? length : wireLength(batch, i), nowNanos);
        if (delay == Pacer.REFUSED) {
            if (ring == null) {
                shaper.returnRing(memory, Objects.requireNonNull(share));
            }
            return false;
        }
        if (ring == null) {
            ring = memory;
            shaper.schedule(nowNanos + delay);
        }
        wrappedAt = at < tail ? tail : wrappedAt;
        tail = at + recordSize(length);
        memory.hostI64(at + DEPARTURE, nowNanos + delay);
        memory.hostI32(at + LENGTH, length);
        writeProperties(batch, i, memory, at);
        if (isCut) {
            int headers = batch.headLength(i);
            batch.memory().copyTo(memory, batch.head(i, k), at + HEADER, headers);
            batch.memory().copyTo(memory, batch.body(i, k), at + HEADER + headers, length - headers);
        } else {
            batch.memory().copyTo(memory, batch.start(i), at + HEADER, length);
        }
        return true;
    }

    private static int recordSize(int length) {
        return (HEADER + length + Long.BYTES - 1) & -Long.BYTES;
    }

    /** Returns the offset for a new record, or -1 if the ring is full. */
    private int placeFor(int size) {
        if (wrappedAt != NOT_WRAPPED) {
            return tail + size <= head ? tail : -1;
        }
        if (tail + size <= Shaper.RING_BYTES) {
            return tail;
        }
        return size <= head ? 0 : -1;
    }

    private static void writeProperties(PacketBatch batch, int i, Memory memory, int at) {
        int start = batch.start(i);
        memory.hostI32(at + SEGMENT_SIZE, batch.isCut(i) ? 0 : batch.segmentSize(i));
        memory.hostI32(at + CHECKSUM_FROM, batch.checksumFrom(i) - start);
        memory.hostI32(at + CHECKSUM_AT, batch.checksumAt(i) - start);
        memory.hostI32(at + TRANSPORT, batch.transport(i) - start);
        memory.u8(at + PROTOCOL, batch.protocol(i));
        memory.u8(
                at + FLAGS,
                (batch.isChecksumPartial(i) && !batch.isCut(i) ? PARTIAL_CHECKSUM : 0)
                        | (batch.isOutside(i) ? OUTSIDE : 0)
                        | (batch.transport(i) != PacketBatch.NO_TRANSPORT ? HAS_TRANSPORT : 0));
    }

    /** Moves the packets that may depart to the batch, as far as it has room, and schedules the rest. */
    synchronized void drainTo(PacketBatch batch, long nowNanos) {
        for (; drops > 0; drops--) {
            shaper.countDrop(DropReason.ENDPOINT_RATE_LIMIT);
        }
        for (Memory memory = ring; memory != null; memory = ring) {
            long departure = memory.hostI64(head + DEPARTURE);
            if (departure - nowNanos > 0 || batch.isFull()) {
                shaper.schedule(departure);
                return;
            }
            int length = memory.hostI32(head + LENGTH);
            memory.copyTo(batch.memory(), head + HEADER, batch.nextStart(), length);
            readProperties(memory, head, batch, batch.append(length));
            head += recordSize(length);
            if (head == wrappedAt) {
                head = 0;
                wrappedAt = NOT_WRAPPED;
            } else if (head == tail) {
                clear();
            }
        }
    }

    private static void readProperties(Memory memory, int at, PacketBatch batch, int i) {
        int start = batch.start(i);
        int flags = memory.u8(at + FLAGS);
        if (memory.hostI32(at + SEGMENT_SIZE) != 0) {
            batch.setSegmentSize(i, memory.hostI32(at + SEGMENT_SIZE));
        }
        if ((flags & PARTIAL_CHECKSUM) != 0) {
            batch.setChecksumPartial(
                    i, start + memory.hostI32(at + CHECKSUM_FROM), start + memory.hostI32(at + CHECKSUM_AT));
        }
        if ((flags & HAS_TRANSPORT) != 0) {
            batch.setTransport(i, memory.u8(at + PROTOCOL), start + memory.hostI32(at + TRANSPORT));
        }
        if ((flags & OUTSIDE) != 0) {
            batch.setOutside(i);
        }
    }

    synchronized void open(FairPool.Share ofNetwork) {
        share = ofNetwork;
    }

    synchronized boolean isEmpty() {
        return ring == null;
    }

    private void clear() {
        if (ring != null) {
            shaper.returnRing(ring, Objects.requireNonNull(share));
        }
        ring = null;
        head = 0;
        tail = 0;
        wrappedAt = NOT_WRAPPED;
    }

    /** Discards the waiting packets, and refuses further ones. */
    synchronized void close() {
        clear();
        share = null;
    }
}
