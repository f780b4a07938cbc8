package io.dunlin.node.packet.transit;

import io.dunlin.common.pacing.TokenBucket;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Limits the rate of control frames from each source, in constant memory. Sources are hashed into a fixed number of
 * token buckets. Confined to the worker's thread.
 */
final class FrameLimit {
    private static final long GOLDEN = 0x9e37_79b9_7f4a_7c15L;

    /** A frame costs one token, and another one for each multiple of this length, because it is copied. */
    private static final int BYTES_PER_TOKEN = 2048;

    private final TokenBucket[] buckets;

    /**
     * Creates a limit whose buckets are full.
     *
     * @param buckets the number of buckets, a power of two
     * @param rate the sustained rate of each bucket, in frames per second
     * @param burst the size of each bucket, in frames
     */
    FrameLimit(int buckets, int rate, int burst) {
        this.buckets = new TokenBucket[buckets];
        Arrays.setAll(this.buckets, _ -> new TokenBucket(rate, burst, TimeUnit.NANOSECONDS));
    }

    boolean allows(long source, int bytes, long nowNanos) {
        int index = (int) (source * GOLDEN >>> 40) & buckets.length - 1;
        return buckets[index].take(1 + bytes / BYTES_PER_TOKEN, nowNanos);
    }
}
