package io.dunlin.lb;

import io.dunlin.vxlan.wire.Memory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Allocates the records and indexes of a flow table's shards, and backs off after an allocation fails. Thread-safe. */
final class FlowMemory {
    static final Duration BACKOFF = Duration.ofMinutes(1);

    private static final int BACKOFF_TICKS = FlowClock.ticks(BACKOFF);

    private final IntFunction<Memory> records;
    private final IntFunction<long[]> words;
    private final AllocationFailures recordFailures = new AllocationFailures();
    private final AllocationFailures indexFailures = new AllocationFailures();

    /**
     * Tracks allocation failures and enforces a backoff. A failed allocation is expensive: before throwing
     * {@link OutOfMemoryError}, the JVM runs the garbage collector, and for direct memory it also waits half a second.
     * Meanwhile, the caller holds a flow table shard's lock. After one failure, all shards therefore suspend allocation
     * for the backoff period.
     */
    static final class AllocationFailures {
        private final AtomicLong count = new AtomicLong();
        private volatile boolean hasFailed;
        private volatile int lastFailureTicks;

        /** Returns whether an allocation may be attempted, that is, whether no backoff is in effect. */
        boolean allow(int ticks) {
            return !hasFailed || ticks - lastFailureTicks >= BACKOFF_TICKS;
        }

        /** Records that a shard failed to grow, and starts the backoff. */
        void add(int ticks) {
            lastFailureTicks = ticks;
            hasFailed = true;
            count.incrementAndGet();
        }
    }

    /**
     * Creates an instance from two allocators. Each takes a size and returns zeroed memory, or throws
     * {@link OutOfMemoryError}.
     *
     * @param records the allocator of off-heap bytes
     * @param words the allocator of heap arrays
     */
    FlowMemory(IntFunction<Memory> records, IntFunction<long[]> words) {
        this.records = records;
        this.words = words;
    }

    /**
     * Allocates zeroed off-heap memory for records.
     *
     * @throws OutOfMemoryError if the memory is exhausted
     */
    Memory allocate(int bytes) {
        return records.apply(bytes);
    }

    /**
     * Allocates a zeroed array on the heap.
     *
     * @throws OutOfMemoryError if the heap is exhausted
     */
    long[] allocateWords(int count) {
        return words.apply(count);
    }

    /** Returns the failure counter and backoff state for allocations of flow records. */
    AllocationFailures recordFailures() {
        return recordFailures;
    }

    /** Returns the failure counter and backoff state for allocations of hash indexes. */
    AllocationFailures indexFailures() {
        return indexFailures;
    }

    long failures() {
        return recordFailures.count.get() + indexFailures.count.get();
    }
}
