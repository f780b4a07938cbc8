package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/** The keep-alive timer, which probes an idle peer to detect a dead connection (RFC 9293 section 3.8.4). */
final class KeepAlive {
    // The Linux defaults for tcp_keepalive_time, tcp_keepalive_intvl and tcp_keepalive_probes.
    private static final long DEFAULT_IDLE_TIME = TimeUnit.HOURS.toNanos(2);
    private static final long DEFAULT_INTERVAL = TimeUnit.SECONDS.toNanos(75);
    private static final int DEFAULT_MAX_PROBES = 9;

    private boolean isEnabled;
    private long idleTime = DEFAULT_IDLE_TIME;
    private long interval = DEFAULT_INTERVAL;
    private int maxProbes = DEFAULT_MAX_PROBES;
    private long lastReceived;
    private int unanswered;

    void setEnabled(boolean isEnabled, long nowNanos) {
        this.isEnabled = isEnabled;
        lastReceived = nowNanos;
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

    /** Resets the idle timer and the probe count when a segment is received. */
    void onSegment(long nowNanos) {
        lastReceived = nowNanos;
        unanswered = 0;
    }

    long lastReceived() {
        return lastReceived;
    }

    /** Returns the time of the next probe. */
    long due() {
        return isEnabled ? lastReceived + idleTime + unanswered * interval : Long.MAX_VALUE;
    }

    /** Records that a probe was sent. */
    void onProbeSent() {
        unanswered++;
    }

    /** Returns whether too many probes have gone unanswered. */
    boolean isExhausted() {
        return unanswered > maxProbes;
    }
}
