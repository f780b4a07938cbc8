package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/**
 * The keep-alive timer, which probes an idle peer to detect a dead connection (RFC 9293 section 3.8.4). It also measures
 * the idle time of the peer's own timer, so that a relay can apply it to its other connection.
 */
final class KeepAlive {
    // The Linux defaults for tcp_keepalive_time, tcp_keepalive_intvl and tcp_keepalive_probes.
    private static final long DEFAULT_IDLE_TIME = TimeUnit.HOURS.toNanos(2);
    private static final long DEFAULT_INTERVAL = TimeUnit.SECONDS.toNanos(75);
    private static final int DEFAULT_MAX_PROBES = 9;

    private static final long JITTER = TimeUnit.MILLISECONDS.toNanos(100);

    private boolean isEnabled;
    private long idleTime = DEFAULT_IDLE_TIME;
    private long interval = DEFAULT_INTERVAL;
    private int maxProbes = DEFAULT_MAX_PROBES;
    private int unanswered;

    /**
     * The time of the last segment from the peer, or of the last probe. Each interval starts when its probe is really
     * sent, so that the peer has time to answer even if the JVM was paused.
     */
    private long lastEvent;

    /** When the peer's timer was last restarted, which its answers to this side's probes do not do. */
    private long peerIdleSince;

    private int peerIdleSeconds;

    void setEnabled(boolean enabled, long nowNanos) {
        if (enabled != isEnabled) {
            isEnabled = enabled;
            restart(nowNanos);
        }
    }

    /** Sets the idle time before the first probe. */
    void setIdleTime(long nanos) {
        idleTime = nanos;
    }

    /** Sets the interval between unanswered probes, and how many are sent before the peer is considered dead. */
    void probes(long intervalNanos, int count) {
        interval = intervalNanos;
        maxProbes = count;
    }

    /** Restarts the timer when a segment other than a probe is received. */
    void onSegment(boolean isEmpty, long nowNanos) {
        if (unanswered == 0 || !isEmpty) {
            peerIdleSince = nowNanos;
        } else if (nowNanos - peerIdleSince > TimeUnit.SECONDS.toNanos(2L * peerIdleSeconds)) {
            peerIdleSeconds = 0; // The peer answers, but has stopped sending probes of its own.
        }
        restart(nowNanos);
    }

    /**
     * Measures the silence before a probe from the peer. As on Linux, a probe does not restart the timer. Otherwise, the
     * side with the longer idle time would never send one.
     */
    void onPeerProbe(long nowNanos) {
        // Timers fire late rather than early, so only a small shortfall is rounded up.
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - peerIdleSince + JITTER);
        if (seconds > 0) {
            peerIdleSeconds = (int) Math.min(seconds, Integer.MAX_VALUE);
        }
        peerIdleSince = nowNanos;
    }

    long peerIdleSince() {
        return peerIdleSince;
    }

    int peerIdleSeconds() {
        return peerIdleSeconds;
    }

    private void restart(long nowNanos) {
        lastEvent = nowNanos;
        unanswered = 0;
    }

    long idleSince() {
        return lastEvent;
    }

    /** Returns the time of the next probe. */
    long due() {
        return isEnabled ? lastEvent + (unanswered == 0 ? idleTime : interval) : Long.MAX_VALUE;
    }

    /** Counts a probe that is due. Returns false if too many have gone unanswered, so that the peer is dead. */
    boolean tryProbe(long nowNanos) {
        lastEvent = nowNanos;
        return unanswered++ < maxProbes;
    }
}
