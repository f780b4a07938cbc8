package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/** Asks a silent other side now and then whether it is still there (RFC 9293 section 3.8.4). */
final class KeepAlive {
    // As Linux's tcp_keepalive_time, _intvl and _probes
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

    /** Asks after another silence than Linux does. */
    void after(long nanos) {
        silence = nanos;
    }

    /** Sets the time between unanswered probes, and how many are sent before the peer counts as gone. */
    void probes(long intervalNanos, int count) {
        interval = intervalNanos;
        maxProbes = count;
    }

    /** Something has arrived. */
    void heard(long nowNanos) {
        lastHeard = nowNanos;
        unanswered = 0;
    }

    long lastHeard() {
        return lastHeard;
    }

    /** When to ask next. */
    long due() {
        return isOn ? lastHeard + silence + unanswered * interval : Long.MAX_VALUE;
    }

    /** One more question is sent. */
    void ask() {
        unanswered++;
    }

    /** Whether so many questions were not answered that nobody can be there. */
    boolean isHopeless() {
        return unanswered > maxProbes;
    }
}
