package io.dunlin.lb;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts the new flows to each port of a service. With one counter for all ports, a client that alternates between two
 * of them would reach the same backend on each. Thread-safe and allocation-free.
 *
 * <p>The first ports that are used get a counter of their own, and later ones share those counters.
 */
final class PortTurns {
    static final int PORTS = 16;

    /** A slot holds the protocol and the port above its counter, and is 0 while it is free. */
    private static final int COUNTER_BITS = 39;

    private static final long COUNTER = (1L << COUNTER_BITS) - 1;

    private final AtomicLongArray slots = new AtomicLongArray(PORTS);

    /** Returns the position of a port in the round robin, and advances it. */
    long next(int protocol, int port) {
        long key = 1L << 24 | (long) protocol << Short.SIZE | port;
        for (int i = 0; i < PORTS; i++) {
            // Each port starts one position later, so that the first flows to several ports are spread too.
            if (slots.get(i) == 0) {
                var _ = slots.compareAndSet(i, 0, key << COUNTER_BITS | i);
            }
            if (slots.get(i) >>> COUNTER_BITS == key) {
                return advance(i);
            }
        }
        return advance(port % PORTS);
    }

    private long advance(int slot) {
        return slots.getAndUpdate(slot, held -> (held & ~COUNTER) | ((held + 1) & COUNTER)) & COUNTER;
    }
}
