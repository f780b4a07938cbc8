package io.dunlin.node.packet.path;

/**
 * A token bucket that rate-limits the ICMP errors sent by a node (RFC 1812 section 4.3.2.8, RFC 4443 section 2.4 (f)).
 * If an error is suppressed, the sender's next packet triggers another. Confined to the worker's thread.
 */
public final class IcmpErrorLimit {
    /** The burst size, which is enough for a host that opens many connections with the wrong MTU. */
    static final int BURST = 64;
    /** The sustained rate limit, in ICMP errors per second. */
    static final int RATE = 1000;

    private static final long NANOS_PER_TOKEN = 1_000_000_000L / RATE;

    private int tokens = BURST;
    private long lastRefillNanos;
    private boolean started;

    boolean allows(long nowNanos) {
        if (!started) {
            started = true;
            lastRefillNanos = nowNanos;
        }
        long earned = (nowNanos - lastRefillNanos) / NANOS_PER_TOKEN;
        if (earned > 0) {
            tokens = (int) Math.min(BURST, tokens + earned);
            lastRefillNanos += earned * NANOS_PER_TOKEN;
        }
        if (tokens == 0) {
            return false;
        }
        tokens--;
        return true;
    }
}
