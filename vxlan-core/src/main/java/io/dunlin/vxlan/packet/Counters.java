package io.dunlin.vxlan.packet;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.EnumMap;
import java.util.Map;

/**
 * The counters of one worker. Only the worker thread writes them, and any thread may read them. Opaque accesses
 * guarantee that readers see untorn, monotonic values without the writer paying for a fence.
 */
@SuppressWarnings("EnumOrdinal") // both enums are append-only, and array indexing is the fastest lookup
public final class Counters {
    private static final VarHandle CELL = MethodHandles.arrayElementVarHandle(long[].class);
    private static final Counter[] COUNTERS = Counter.values();
    private static final DropReason[] REASONS = DropReason.values();

    private final long[] counts = new long[COUNTERS.length];
    private final long[] drops = new long[REASONS.length];

    /** Creates counters that start at zero. */
    public Counters() {}

    /** Adds to a counter. Confined to the worker thread. */
    public void add(Counter counter, long amount) {
        add(counts, counter.ordinal(), amount);
    }

    /** Counts one dropped packet. Confined to the worker thread. */
    public void drop(DropReason reason) {
        add(drops, reason.ordinal(), 1);
    }

    private static void add(long[] cells, int index, long amount) {
        long before = cells[index]; // a plain read is enough, because only this thread writes the counter
        CELL.setOpaque(cells, index, before + amount);
    }

    /** Returns the value of a counter. Thread-safe. */
    public long get(Counter counter) {
        return (long) CELL.getOpaque(counts, counter.ordinal());
    }

    /** Returns the number of packets dropped for the given reason. Thread-safe. */
    public long get(DropReason reason) {
        return (long) CELL.getOpaque(drops, reason.ordinal());
    }

    /** Returns a snapshot of all counters, in pipeline order. Thread-safe. */
    public Map<Counter, Long> counts() {
        var snapshot = new EnumMap<Counter, Long>(Counter.class);
        for (Counter counter : COUNTERS) {
            snapshot.put(counter, get(counter));
        }
        return snapshot;
    }

    /** Returns a snapshot of the nonzero drop counts. Thread-safe. */
    public Map<DropReason, Long> drops() {
        var snapshot = new EnumMap<DropReason, Long>(DropReason.class);
        for (DropReason reason : REASONS) {
            long count = get(reason);
            if (count > 0) {
                snapshot.put(reason, count);
            }
        }
        return snapshot;
    }
}
