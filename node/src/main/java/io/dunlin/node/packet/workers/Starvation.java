package io.dunlin.node.packet.workers;

/**
 * Decides when a worker on an overloaded host gives up the processor. One network's backlog would otherwise keep it running until
 * the kernel's next tick, and all networks would then wait while every other thread runs as long. Shorter runs come round sooner
 * (docs/adr/0126). Confined to the worker's thread.
 */
final class Starvation {
    /** A device's turn that takes this long was interrupted by other threads. */
    static final long STARVED_NANOS = 10_000_000;

    /** How long such a turn is remembered. */
    static final long MEMORY_NANOS = 1_000_000_000;

    /** The time between two yields. It is about Linux's time slice, of which a thread that yields loses the rest. */
    static final long RUN_NANOS = 1_250_000;

    private long starvedNanos;

    /** The time that devices have taken since the last yield. */
    private long runNanos;

    Starvation(long nowNanos) {
        starvedNanos = nowNanos - MEMORY_NANOS;
    }

    void onTurn(long beganNanos, long endedNanos) {
        if (endedNanos - beganNanos >= STARVED_NANOS) {
            starvedNanos = endedNanos;
        } else {
            runNanos += endedNanos - beganNanos;
        }
    }

    /** Returns whether a worker with a backlog should yield now. */
    boolean shouldYield(long nowNanos) {
        if (runNanos < RUN_NANOS) {
            return false;
        }
        runNanos = 0;
        return nowNanos - starvedNanos < MEMORY_NANOS;
    }
}
