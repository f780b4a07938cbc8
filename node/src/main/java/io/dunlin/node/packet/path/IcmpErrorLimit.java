package io.dunlin.node.packet.path;

import io.dunlin.common.pacing.TokenBucket;
import java.util.concurrent.TimeUnit;

/**
 * A token bucket that rate-limits the ICMP errors sent by a node (RFC 1812 section 4.3.2.8, RFC 4443 section 2.4 (f)).
 * If an error is suppressed, the sender's next packet triggers another. Confined to the worker's thread.
 */
public final class IcmpErrorLimit {
    /** The burst size, which is enough for a host that opens many connections with the wrong MTU. */
    static final int BURST = 64;
    /** The sustained rate limit, in ICMP errors per second. */
    static final int RATE = 1000;

    private final TokenBucket bucket = new TokenBucket(RATE, BURST, TimeUnit.NANOSECONDS);

    boolean allows(long nowNanos) {
        return bucket.take(nowNanos);
    }
}
