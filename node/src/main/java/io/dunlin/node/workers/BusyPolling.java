package io.dunlin.node.workers;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a worker busy-polls for the next packet instead of sleeping. Waking an idle processor takes longer
 * than forwarding a packet, so a worker polls during request/response traffic: single packets that arrive from
 * alternating sources in quick succession. Bulk transfers, floods, sparse packets and idle periods never cause polling.
 *
 * <p>When polling stops, the worker sleeps between packets for a backoff period, which doubles each time. The backoff
 * is long from the start if the worker was preempted while polling, so a busy host hardly polls. It counts prompt
 * packets that need not be consecutive, because a machine that wakes slowly never sees thousands in a row
 * (docs/adr/0035). Confined to the worker's thread.
 */
final class BusyPolling {
    /**
     * The longest time to poll for one packet. It allows for the wake-up latency of a sleeping peer; otherwise each of
     * two nodes would wait for the other to start polling.
     */
    static final long PROMPT_NANOS = 400_000;

    /**
     * The total delay of late packets after which polling stops. In a virtual machine, the first few packets are often
     * late.
     */
    static final long MAX_LATE_NANOS = 20_000_000;

    /**
     * A poll that takes longer than this was preempted for another process's time slice, a delay that a sleeping worker
     * avoids.
     */
    static final long PREEMPTION_NANOS = 1_000_000;

    /** The number of consecutive prompt packets that start polling. */
    static final int START_THRESHOLD = 16;

    /** The number of further consecutive prompt packets that reset the accumulated delay and the backoff. */
    static final int RESET_THRESHOLD = 64;

    /**
     * The maximum number of polls per packet, which bounds the wait even if the clock does not advance, as in simulations.
     */
    static final int MAX_POLLS = 2000;

    private static final int MIN_BACKOFF = 16;
    private static final int MIN_BACKOFF_IF_BUSY = 1024;
    private static final int MAX_BACKOFF = 4096;

    private @Nullable Object lastSource;
    private long lastNanos;
    private long lastPollNanos;
    private int pollsLeft;
    private int promptCount;
    private int successes;
    private long lateNanos;

    /** The number of prompt packets that remain in the current backoff. */
    private int backoff;

    private int nextBackoff = MIN_BACKOFF;

    /** Returns whether the worker should poll, because the next packet is expected soon. */
    boolean shouldPoll() {
        return pollsLeft > 0;
    }

    /** Records the packets received from a source. */
    @SuppressWarnings("ReferenceEquality") // sources are compared by identity
    void onPackets(Object source, int packets, long nowNanos) {
        onPoll(nowNanos);
        long gap = nowNanos - lastNanos;
        if (packets != 1 || source == lastSource) {
            stop();
        } else if (gap > PROMPT_NANOS) {
            late(gap);
        } else {
            prompt();
        }
        lastSource = source;
        lastNanos = nowNanos;
        pollsLeft = isActive() ? MAX_POLLS : 0;
    }

    /** Records a poll that found nothing. */
    void onIdle(long nowNanos) {
        onPoll(nowNanos);
        pollsLeft = nowNanos - lastNanos > PROMPT_NANOS ? 0 : Math.max(pollsLeft - 1, 0);
    }

    private void onPoll(long nowNanos) {
        if (shouldPoll() && nowNanos - lastPollNanos > PREEMPTION_NANOS) {
            nextBackoff = Math.max(nextBackoff, MIN_BACKOFF_IF_BUSY);
            stop();
        }
        lastPollNanos = nowNanos;
    }

    private boolean isActive() {
        return promptCount == START_THRESHOLD && backoff == 0;
    }

    private void prompt() {
        if (!isActive()) {
            promptCount = Math.min(promptCount + 1, START_THRESHOLD);
            backoff = Math.max(backoff - 1, 0);
        } else if (++successes == RESET_THRESHOLD) {
            lateNanos = 0;
            nextBackoff = MIN_BACKOFF;
        }
    }

    private void late(long gap) {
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
        promptCount = 0;
        successes = 0;
        lateNanos = 0;
    }
}
