package io.dunlin.node.packet.workers;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a worker busy-polls for the next packet instead of sleeping. Waking an idle processor takes longer
 * than forwarding a packet, so a worker polls during request/response traffic: single packets that arrive from
 * alternating sources in quick succession. Bulk transfers, floods, sparse packets and idle periods never cause polling.
 *
 * <p>A packet is <em>on time</em> if it arrives within {@link #POLL_WINDOW_NANOS} of the previous one, and <em>late</em>
 * otherwise. When polling stops, the worker sleeps between packets for a backoff period, which doubles each time. If
 * the worker was preempted while polling, the backoff starts at a high value, so a busy host rarely polls. The backoff
 * is measured in on-time packets. They need not be consecutive, because a machine with a high wake-up latency never
 * sees thousands in a row (docs/adr/0035). Polling is also suspended while it brings no {@link PollingBenefit}.
 * Confined to the worker's thread.
 */
final class BusyPolling {
    /**
     * The busy-polling window: the maximum time to poll for one packet, in nanoseconds. The window must cover the
     * wake-up latency of a sleeping peer. Otherwise, two communicating nodes would never start busy polling.
     */
    static final long POLL_WINDOW_NANOS = 400_000;

    /**
     * The limit on the accumulated delay of late packets, in nanoseconds. Busy polling stops when this limit is
     * exceeded. A packet is late if it misses the polling window. Some delay is tolerated because the first few packets
     * are often late in a virtual machine.
     */
    static final long MAX_LATE_NANOS = 20_000_000;

    /**
     * The threshold for detecting preemption, in nanoseconds. If a poll takes longer, the worker is assumed to have
     * been descheduled in favor of another process. A worker that sleeps between packets would not incur that delay.
     */
    static final long PREEMPTION_NANOS = 1_000_000;

    /** The number of consecutive packets that must arrive within the polling window before busy polling starts. */
    static final int START_THRESHOLD = 16;

    /**
     * The threshold for resetting the accumulated delay and the backoff. Both are reset when this many consecutive
     * packets arrive within the polling window during busy polling.
     */
    static final int RESET_THRESHOLD = 64;

    /**
     * The maximum number of polls per packet. This limit ends busy polling even if the clock does not advance, as in
     * simulations.
     */
    static final int MAX_POLLS = 2000;

    private static final int MIN_BACKOFF = 16;
    private static final int MIN_BACKOFF_IF_BUSY = 1024;
    private static final int MAX_BACKOFF = 4096;

    private final PollingBenefit benefit = new PollingBenefit();
    private @Nullable Object lastSource;
    private long lastNanos;
    private long lastPollNanos;
    private int pollsLeft;
    private int onTimeCount;
    private int successes;
    private long lateNanos;

    /**
     * The remaining backoff: the number of packets that must still arrive within the polling window before busy polling
     * may resume.
     */
    private int backoff;

    private int nextBackoff = MIN_BACKOFF;

    /** Returns whether the worker should poll, because the next packet is expected soon. */
    boolean shouldPoll() {
        return pollsLeft > 0;
    }

    @SuppressWarnings("ReferenceEquality") // sources are compared by identity
    void onPackets(Object source, int packets, long nowNanos) {
        onPoll(nowNanos);
        long gap = nowNanos - lastNanos;
        if (packets != 1 || source == lastSource) {
            stop();
        } else if (gap > POLL_WINDOW_NANOS) {
            measure(POLL_WINDOW_NANOS);
            recordLate(gap);
        } else {
            measure(gap);
            recordOnTime();
        }
        lastSource = source;
        lastNanos = nowNanos;
        pollsLeft = isActive() ? MAX_POLLS : 0;
    }

    void onIdle(long nowNanos) {
        onPoll(nowNanos);
        pollsLeft = nowNanos - lastNanos > POLL_WINDOW_NANOS ? 0 : Math.max(pollsLeft - 1, 0);
    }

    private void onPoll(long nowNanos) {
        if (shouldPoll() && nowNanos - lastPollNanos > PREEMPTION_NANOS) {
            nextBackoff = Math.max(nextBackoff, MIN_BACKOFF_IF_BUSY);
            stop();
        }
        lastPollNanos = nowNanos;
    }

    private boolean isActive() {
        return onTimeCount == START_THRESHOLD && backoff == 0;
    }

    private void measure(long gap) {
        if (!isActive()) {
            benefit.onSleepingGap(gap);
            return;
        }
        int suspension = benefit.onPollingGap(gap);
        if (suspension > 0) {
            stop();
            backoff = Math.max(backoff, suspension);
        }
    }

    private void recordOnTime() {
        if (!isActive()) {
            onTimeCount = Math.min(onTimeCount + 1, START_THRESHOLD);
            backoff = Math.max(backoff - 1, 0);
        } else if (++successes == RESET_THRESHOLD) {
            lateNanos = 0;
            nextBackoff = MIN_BACKOFF;
        }
    }

    private void recordLate(long gap) {
        lateNanos += gap;
        successes = 0;
        if (!isActive() || lateNanos > MAX_LATE_NANOS) {
            stop();
        }
    }

    private void stop() {
        if (isActive()) {
            backoff = nextBackoff;
            nextBackoff = Math.min(2 * nextBackoff, MAX_BACKOFF);
        }
        onTimeCount = 0;
        successes = 0;
        lateNanos = 0;
    }
}
