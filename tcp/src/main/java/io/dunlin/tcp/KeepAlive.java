package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/** The keep-alive timer, which probes an idle peer to detect a dead connection (RFC 9293 section 3.8.4). */
final class KeepAlive {
    // The Linux defaults for tcp_keepalive_time, tcp_keepalive_intvl and tcp_keepalive_probes.
    private static final long SILENCE = TimeUnit.HOURS.toNanos(2);
    private static final long BETWEEN_QUESTIONS = TimeUnit.SECONDS.toNanos(75);
    private static final int MOST_QUESTIONS = 9;

    private boolean isOn;
    private long silence = SILENCE;
    private long interval = BETWEEN_QUESTIONS;
    private int maxProbes = MOST_QUESTIONS;
    private long lastHeard;
    private int unanswered;

    void turn(boolean isOn, long nowNanos) {
        this.isOn = isOn;
        lastHeard = nowNanos;
    }

    /** Sets the idle time before the first probe. */
    void after(long nanos) {
        silence = nanos;
    }

    /** Sets the interval between unanswered probes, and how many are sent before the peer is considered dead. */
    void probes(long intervalNanos, int count) {
        interval = intervalNanos;
        maxProbes = count;
    }

    /** Restarts the idle time, because a segment was received. */
    void heard(long nowNanos) {
        lastHeard = nowNanos;
        unanswered = 0;
    }

    long lastHeard() {
        return lastHeard;
    }

    /** Returns the time of the next probe. */
    long due() {
        return isOn ? lastHeard + silence + unanswered * interval : Long.MAX_VALUE;
    }

    /** Records that a probe was sent. */
    void ask() {
        unanswered++;
    }

    /** Returns whether too many probes have gone unanswered. */
    boolean isHopeless() {
        return unanswered > maxProbes;
    }
}
