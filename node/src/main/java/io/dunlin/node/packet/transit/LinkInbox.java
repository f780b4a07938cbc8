package io.dunlin.node.packet.transit;

import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The queue that carries packets from the threads that read links to one worker. It is a ring buffer of records: the
 * node ID of the link's peer (8 bytes), the packet's length (8), the packet, and padding to a multiple of 16 bytes. A
 * record never wraps around; a length of {@link #SKIP} sends the consumer back to the start.
 *
 * <p>Producers take a lock and publish {@code tail} with a release store, which pairs with the worker's acquire load.
 * The worker publishes {@code head} in the same way. The ring is allocated for the first packet, and nothing after that.
 */
public final class LinkInbox implements Pollable {
    /** The size of the ring in bytes: 8 ms at 4 Gbit/s, which outlasts a time slice in which the worker does not run. */
    static final int CAPACITY = 4 << 20;

    /** The space that only control frames may use, so that a full queue does not make a path look dead. */
    private static final int CONTROL_RESERVE = 64 << 10;

    private static final int MAX_PACKET = 65_535;
    private static final int HEADER = 16;
    private static final int LENGTH = 8;
    private static final int SKIP = -1;
    private static final Memory UNALLOCATED = Memory.of(new byte[0]);

    private final Counters counters;

    // The total numbers of bytes consumed and produced.
    private final AtomicLong head = new AtomicLong();
    private final AtomicLong tail = new AtomicLong();

    /** The packets that did not fit, until the worker adds them to its counters. */
    private final AtomicLong refused = new AtomicLong();

    /** Written once, before the first record is published. */
    private Memory ring = UNALLOCATED;

    private volatile Signal worker = () -> {};

    /** Creates an empty queue for the worker that owns the counters. */
    public LinkInbox(Counters counters) {
        this.counters = counters;
    }

    /** Copies a packet from the link with a node into the queue, or drops it. Call {@link #flush} after the last one. */
    public synchronized void offer(long node, MemorySegment source, long offset, int length) {
        if (ring == UNALLOCATED) {
            ring = Memory.allocate(CAPACITY);
        }
        long end = tail.getPlain();
        int at = (int) end & CAPACITY - 1;
        int record = recordLength(length);
        int skipped = record <= CAPACITY - at ? 0 : CAPACITY - at;
        long free = CAPACITY - (end + skipped + record - head.getAcquire());
        if (length > MAX_PACKET || free < 0 || free < CONTROL_RESERVE && !PathFrame.isControl(source, offset, length)) {
            refused.incrementAndGet();
            return;
        }
        if (skipped > 0) {
            ring.hostI32(at + LENGTH, SKIP);
            at = 0;
        }
        ring.hostI64(at, node);
        ring.hostI32(at + LENGTH, length);
        MemorySegment.copy(source, offset, ring.segment(), at + HEADER, length);
        tail.setRelease(end + skipped + record);
    }

    private static int recordLength(int packet) {
        return HEADER + packet + HEADER - 1 & -HEADER;
    }

    /** Wakes the worker. Thread-safe. */
    public void flush() {
        worker.raise();
    }

    /**
     * Moves packets into the batch until the queue is empty or the batch is full. Each packet's peer is the stand-in
     * address of its link's node. Confined to the worker's thread.
     *
     * @return the number of packets appended
     */
    public int receive(PacketBatch batch) {
        for (long count = refused.getAndSet(0); count > 0; count--) {
            counters.drop(DropReason.LINK_FULL);
        }
        int before = batch.count();
        long next = head.getPlain();
        long end = tail.getAcquire();
        while (next != end && !batch.isFull()) {
            int at = (int) next & CAPACITY - 1;
            next += ring.hostI32(at + LENGTH) == SKIP
                    ? CAPACITY - at
                    : fillSlot(batch, at, (int) Math.min(end - next, CAPACITY - at));
        }
        head.setRelease(next);
        counters.add(Counter.LINK_RECEIVED_PACKETS, batch.count() - before);
        return batch.count() - before;
    }

    /**
     * Fills one receive buffer as UDP GRO would: with packets of one link that have the same length, except for a
     * shorter last one. A batch thus holds as many packets from a link as from a socket.
     *
     * @param available the number of bytes of consecutive records at {@code first}
     * @return the number of bytes consumed
     */
    private int fillSlot(PacketBatch batch, int first, int available) {
        long node = ring.hostI64(first);
        int size = ring.hostI32(first + LENGTH);
        if (size > batch.room()) {
            batch.drop(batch.append(0), DropReason.DATAGRAM_TRUNCATED);
            return recordLength(size);
        }
        int at = first;
        int bytes = 0;
        int length = size;
        for (int packets = 1; ; packets++) {
            ring.copyTo(batch.memory(), at + HEADER, batch.nextStart() + bytes, length);
            bytes += length;
            at += recordLength(length);
            if (length < size || packets == PacketBatch.MAX_SEGMENTS || at == first + available) {
                break;
            }
            length = ring.hostI32(at + LENGTH);
            if (length <= 0 || length > size || bytes + length > batch.room() || ring.hostI64(at) != node) {
                break;
            }
        }
        for (int i = batch.append(bytes, size); i < batch.count(); i++) {
            batch.setPeer(i, StandInAddress.PREFIX, node);
            batch.setSourcePort(i, 0);
        }
        return at - first;
    }

    @Override
    public int descriptor() {
        return NO_DESCRIPTOR;
    }

    @Override
    public boolean isReady() {
        return tail.getAcquire() != head.getPlain();
    }

    @Override
    public void signalTo(Signal signal) {
        worker = signal;
    }
}
