package io.dunlin.node.packet.workers;

import java.util.function.LongSupplier;

/**
 * Lets a worker yield a few times before it sleeps, while many application threads exchange small messages (docs/adr/0131).
 * The readers that it has just woken then run, and their replies form one batch. If it slept, the first reply would wake it
 * again. Confined to the worker's thread, unless stated otherwise.
 */
final class Yielding {
    /** The time for which a worker counts as busy, in nanoseconds. */
    static final long BUSY_NANOS = 10_000_000;

    /** The time for which a worker does not yield after a computing thread has kept its core, in nanoseconds. */
    static final long PAUSE_NANOS = 100_000_000;

    /** The most yields after a batch. */
    static final int MAX_YIELDS = 8;

    private final LongSupplier nanoClock;
    private final Runnable yielder;
    private volatile boolean hasBusyWriters;
    private long busyUntil;
    private long pausedUntil;
    private int yieldsLeft;

    /** Creates an instance for an idle worker. Outside tests, {@code yielder} is {@link Thread#yield}. */
    Yielding(LongSupplier nanoClock, Runnable yielder, long nowNanos) {
        this.nanoClock = nanoClock;
        this.yielder = yielder;
        this.busyUntil = nowNanos;
        this.pausedUntil = nowNanos;
    }

    /** Records a small write while datagrams arrive in batches. Thread-safe. */
    void onBusyWriter() {
        if (!hasBusyWriters) { // All writers pass through here, so they avoid writing to the shared cache line.
            hasBusyWriters = true;
        }
    }

    /** Records a duty cycle that has processed packets. */
    void onPackets(long nowNanos) {
        if (hasBusyWriters) {
            hasBusyWriters = false;
            busyUntil = nowNanos + BUSY_NANOS;
        }
        yieldsLeft = nowNanos - busyUntil < 0 && nowNanos - pausedUntil >= 0 ? MAX_YIELDS : 0;
    }

    /** Yields, or returns false if the worker should sleep instead. */
    boolean tryYield() {
        if (yieldsLeft == 0) {
            return false;
        }
        yieldsLeft--;
        long start = nanoClock.getAsLong();
        yielder.run();
        long end = nanoClock.getAsLong();
        if (end - start > BusyPolling.PREEMPTION_NANOS) {
            pausedUntil = end + PAUSE_NANOS; // A worker that wakes up would have preempted the other thread.
            yieldsLeft = 0;
        }
        return true;
    }
}
