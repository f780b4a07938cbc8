package io.dunlin.vxlan.io;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * A bounded, lock-free, single-producer single-consumer queue that copies packets into its own memory. The producer
 * publishes {@code tail} with a release store that pairs with the consumer's acquire load. The consumer publishes
 * {@code head}, and thereby the freed space, in the same way.
 *
 * <p>Records are stored consecutively: the length as a long, the packet, and padding to 8 bytes. A record never wraps
 * around. If it does not fit before the end of the ring, a {@link #SKIP} marker is written there.
 */
final class PacketRing implements AutoCloseable {
    private static final VarHandle HEAD;
    private static final VarHandle TAIL;
    private static final int HEADER = Long.BYTES;
    private static final long SKIP = -1;
    private static final int MAX_PACKET = 65_535;

    static {
        try {
            var lookup = MethodHandles.lookup();
            HEAD = lookup.findVarHandle(PacketRing.class, "head", long.class);
            TAIL = lookup.findVarHandle(PacketRing.class, "tail", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final int bytes;

    /**
     * The memory, which the producer allocates for the first packet, because most endpoints use sockets and never need
     * it. The release store of {@code tail} publishes it to the consumer.
     */
    private MemorySegment memory = MemorySegment.NULL;

    // Guarded by this.
    private @Nullable Arena arena;
    private boolean isClosed;

    @SuppressWarnings("unused") // accessed through HEAD: total bytes consumed
    private long head;

    @SuppressWarnings("unused") // accessed through TAIL: total bytes produced
    private long tail;

    /**
     * Creates an empty ring buffer.
     *
     * @param bytes the capacity in bytes: a power of two, at least twice the maximum packet size
     */
    PacketRing(int bytes) {
        if (Integer.bitCount(bytes) != 1 || bytes < 2 * (MAX_PACKET + HEADER)) {
            throw new IllegalArgumentException("invalid ring size of " + bytes
                    + " bytes: must be a power of two and hold two maximum-size packets");
        }
        this.bytes = bytes;
    }

    @SuppressWarnings("MustBeClosedChecker") // The queue owns the arena.
    private synchronized void allocate() {
        if (isClosed) {
            throw new IllegalStateException("the queue is closed");
        }
        arena = Arena.ofShared();
        memory = arena.allocate(bytes, 64);
    }

    /** Returns the size of the allocated memory. Producer only. */
    long allocatedBytes() {
        return memory.byteSize();
    }

    /** Copies a packet into the ring, or returns false if there is not enough space. Producer only. */
    boolean offer(MemorySegment source, long from, int length) {
        return offer(source, from, length, 0, 0);
    }

    /**
     * Copies a packet into the ring from separate header and payload regions. Returns false if there is not enough
     * space. Only the producer may call this method.
     */
    boolean offer(MemorySegment source, long head, int headLength, long body, int bodyLength) {
        int length = headLength + bodyLength;
        if (length < 0 || length > MAX_PACKET) {
            throw new IllegalArgumentException("packet of " + length + " bytes: expected at most " + MAX_PACKET);
        }
        if (allocatedBytes() == 0) {
            allocate();
        }
        long at = (long) TAIL.get(this); // a plain read is enough, because only the producer writes the tail
        int slot = (int) (at & bytes - 1);
        int record = record(length);
        int skipped = record <= bytes - slot ? 0 : bytes - slot;
        if (at + skipped + record - (long) HEAD.getAcquire(this)
                > bytes) { // acquire: the consumer has finished with the freed space
            return false;
        }
        if (skipped > 0) {
            memory.set(ValueLayout.JAVA_LONG, slot, SKIP);
            slot = 0;
        }
        memory.set(ValueLayout.JAVA_LONG, slot, length);
        MemorySegment.copy(source, head, memory, slot + HEADER, headLength);
        MemorySegment.copy(source, body, memory, slot + HEADER + headLength, bodyLength);
        TAIL.setRelease(this, at + skipped + record); // pairs with the acquire in nextLength()
        return true;
    }

    /** Returns whether the ring is empty. Thread-safe. */
    boolean isEmpty() {
        return (long) TAIL.getAcquire(this) == (long) HEAD.getOpaque(this);
    }

    /** Returns the length of the next packet in bytes, or -1 if the ring is empty. Consumer only. */
    int nextLength() {
        long at = (long) HEAD.get(this); // a plain read is enough, because only the consumer writes the head
        if (at == (long) TAIL.getAcquire(this)) {
            return -1;
        }
        int slot = (int) (at & bytes - 1);
        long length = memory.get(ValueLayout.JAVA_LONG, slot);
        if (length == SKIP) {
            HEAD.setRelease(this, at + bytes - slot);
            return nextLength(); // a packet always follows a SKIP marker, because the producer publishes both together
        }
        return (int) length;
    }

    /**
     * Copies the next packet to {@code target} and frees its space in the ring. Only the consumer may call this method,
     * directly after a successful call to {@link #nextLength}.
     */
    void take(MemorySegment target, long to) {
        long at = (long) HEAD.get(this);
        int slot = (int) (at & bytes - 1);
        int length = (int) memory.get(ValueLayout.JAVA_LONG, slot);
        MemorySegment.copy(memory, slot + HEADER, target, to, length);
        HEAD.setRelease(this, at + record(length)); // pairs with the acquire in offer()
    }

    private static int record(int length) {
        return HEADER + length + 7 & ~7;
    }

    /** Frees the memory. A thread that still uses the ring gets an IllegalStateException. */
    @Override
    public synchronized void close() {
        if (arena != null && !isClosed) {
            arena.close();
        }
        isClosed = true;
    }
}
