package io.dunlin.node.packet.transit;

/**
 * Limits the rate of control frames from each source, in constant memory. Sources are hashed into a fixed number of
 * token buckets, each of which is stored as the time at which it will be full again. Confined to the worker's thread.
 */
final class FrameLimit {
    private static final long GOLDEN = 0x9e37_79b9_7f4a_7c15L;

    /** A frame costs one token, and another one for each multiple of this length, because it is copied. */
    private static final int BYTES_PER_TOKEN = 2048;

    private final long[] fullNanos;
    private final long nanosPerToken;
    private final long burstNanos;

    /**
     * Creates a limit whose buckets are full.
     *
     * @param buckets the number of buckets, a power of two
     * @param rate the sustained rate of each bucket, in frames per second
     * @param burst the size of each bucket, in frames
     */
    FrameLimit(int buckets, int rate, int burst) {
        this.fullNanos = new long[buckets];
        this.nanosPerToken = 1_000_000_000L / rate;
        this.burstNanos = burst * nanosPerToken;
    }

    boolean allows(long source, int bytes, long nowNanos) {
        int bucket = (int) (source * GOLDEN >>> 40) & fullNanos.length - 1;
        long debt = fullNanos[bucket] - nowNanos;
        if (debt < 0 || debt > burstNanos) { // The second case is an unused bucket, on a clock that is negative.
            debt = 0;
        }
        debt += (1 + bytes / BYTES_PER_TOKEN) * nanosPerToken;
        if (debt > burstNanos) {
            return false;
        }
        fullNanos[bucket] = nowNanos + debt;
        return true;
    }
}
