package io.dunlin.node.packet.policy;

import io.dunlin.common.pacing.TokenBucket;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * A rate limit that applies to each network separately. The buckets are selected by a hash of the VNI, which bounds their memory
 * and their total rate, so two networks occasionally share one. Confined to the worker's thread. Does not allocate.
 */
public final class NetworkRates {
    private static final int BUCKET_BITS = 8;

    public static final int BUCKETS = 1 << BUCKET_BITS;

    private final TokenBucket[] buckets = new TokenBucket[BUCKETS];

    public NetworkRates(int perSecond, int burst) {
        Arrays.setAll(buckets, _ -> new TokenBucket(perSecond, burst, TimeUnit.NANOSECONDS));
    }

    /** Takes one of a network's tokens. Returns false if there is none. */
    public boolean take(int vni, long nowNanos) {
        return buckets[bucketOf(vni)].take(nowNanos);
    }

    /** Returns a network's index in an array of {@link #BUCKETS} elements. */
    public static int bucketOf(int vni) {
        return (vni * 0x9E37_79B9) >>> (Integer.SIZE - BUCKET_BITS);
    }
}
