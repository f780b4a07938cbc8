package io.dunlin.gossip.sockets;

import io.dunlin.gossip.transport.TransportCounter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.EnumMap;
import java.util.Map;

/**
 * The counters of a transport. Written only on the transport's event loop, and readable from any thread. Opaque
 * accesses keep readers from seeing torn values.
 */
// Indexing by ordinal is safe because enum constants are only ever appended, and an array is faster than a map.
@SuppressWarnings("EnumOrdinal")
public final class TransportCounters {
    private static final VarHandle CELL = MethodHandles.arrayElementVarHandle(long[].class);
    private static final TransportCounter[] COUNTERS = TransportCounter.values();

    private final long[] counts = new long[COUNTERS.length];

    /** Creates counters that are all zero. */
    public TransportCounters() {}

    void increment(TransportCounter counter) {
        add(counter, 1);
    }

    void add(TransportCounter counter, long amount) {
        long before = counts[counter.ordinal()]; // a plain read is safe, because this thread is the only writer
        CELL.setOpaque(counts, counter.ordinal(), before + amount);
    }

    /** Returns the value of a counter. Thread-safe. */
    public long get(TransportCounter counter) {
        return (long) CELL.getOpaque(counts, counter.ordinal());
    }

    /** Returns the values of all counters. Thread-safe. */
    public Map<TransportCounter, Long> snapshot() {
        var snapshot = new EnumMap<TransportCounter, Long>(TransportCounter.class);
        for (TransportCounter counter : COUNTERS) {
            snapshot.put(counter, get(counter));
        }
        return snapshot;
    }
}
