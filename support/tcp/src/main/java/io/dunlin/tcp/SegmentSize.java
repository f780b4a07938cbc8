package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/** The effective maximum segment size of a connection: the peer's MSS, or less if the path MTU is smaller. */
final class SegmentSize {
    /** The fallback MSS for path MTU black holes. It fits every IPv6 path, and equals Linux's tcp_base_mss. */
    private static final int BASE_MSS = 1024;

    /** The number of consecutive timeouts after which a path MTU black hole is assumed (RFC 4821 section 7.7). */
    private static final int BLACK_HOLE_RETRIES = 3;

    /** How long a reduced MSS is used before the original MSS is tried again (RFC 8899 section 5.1.1). */
    private static final long RAISE_INTERVAL = TimeUnit.MINUTES.toNanos(10);

    private int maxBytes;
    private int bytes;
    private long reducedAt;

    /** The MSS before a black hole was assumed, or 0 if the current MSS is no guess. */
    private int beforeGuess;

    void begin(int maxBytes) {
        this.maxBytes = maxBytes;
        this.bytes = maxBytes;
    }

    int bytes() {
        return bytes;
    }

    /** Reduces the MSS to fit a smaller path MTU. */
    void reduce(int smaller, long nowNanos) {
        bytes = smaller;
        reducedAt = nowNanos;
        beforeGuess = 0;
    }

    /**
     * Performs path MTU black hole detection after {@code retries} consecutive retransmission timeouts. Returns whether
     * the MSS was reduced.
     */
    boolean timedOut(int retries, long nowNanos) {
        int before = bytes;
        if (retries != BLACK_HOLE_RETRIES || before <= BASE_MSS) {
            beforeGuess = retries == 1 ? 0 : beforeGuess;
            return false;
        }
        reduce(BASE_MSS, nowNanos);
        beforeGuess = before;
        return true;
    }

    /** Takes back the guess that the latest timeouts led to, because the original segments have arrived after all. */
    void refuteBlackHole() {
        bytes = Math.max(bytes, beforeGuess);
    }

    /** Restores the original MSS if the reduced value has expired. Returns whether the MSS changed. */
    boolean restore(long nowNanos) {
        if (bytes == maxBytes || nowNanos - reducedAt < RAISE_INTERVAL) {
            return false;
        }
        bytes = maxBytes;
        return true;
    }
}
