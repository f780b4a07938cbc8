package io.dunlin.ipsec.rotation.internal;

import java.time.Duration;

/**
 * Detects that this machine may have been restored from a VM snapshot. After a restore, the node must stop using its
 * ESP keys to avoid reusing sequence numbers.
 *
 * <p>There are two indicators: a change in the hypervisor's generation ID (VMGENID), and a jump in the wall clock
 * relative to the monotonic clock. A clock correction causes a false positive, which is harmless because the node
 * merely generates a new boot ID and derives new keys.
 *
 * <p>Not thread-safe.
 */
public final class GenerationWatch {
    private final long toleranceNanos;
    private boolean isStarted;
    private long clockOffsetNanos;
    private long lastGeneration;

    /**
     * Creates a detector.
     *
     * @param tolerance the maximum drift between the wall clock and the monotonic clock from one check to the next,
     *     typically a few seconds
     */
    public GenerationWatch(Duration tolerance) {
        this.toleranceNanos = tolerance.toNanos();
    }

    /**
     * Checks for a snapshot restore. Call this frequently, and before encrypting anything after a pause.
     *
     * @param nowNanos the monotonic time, in nanoseconds
     * @param wallMillis the wall-clock time, in milliseconds
     * @param generation the hypervisor's generation ID, or a constant if there is none
     * @return whether a restore may have happened since the last call, in which case the node needs a new boot ID
     */
    public boolean isSetBack(long nowNanos, long wallMillis, long generation) {
        // Overflow is harmless, because only the difference between two clock offsets is used.
        long clockOffset = wallMillis * 1_000_000 - nowNanos;
        long drift = clockOffset - clockOffsetNanos;
        boolean jumped = drift > toleranceNanos || drift < -toleranceNanos || generation != lastGeneration;
        boolean isSetBack = isStarted && jumped;
        isStarted = true;
        clockOffsetNanos = clockOffset;
        lastGeneration = generation;
        return isSetBack;
    }
}
