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
final class Dialogue {
    /**
     * The longest time to poll for one packet. It allows for the wake-up latency of a sleeping peer; otherwise each of
     * two nodes would wait for the other to start polling.
     */
    static final long PROMPT_NANOS = 400_000;

    /**
     * The total delay of late packets after which polling stops. In a virtual machine, the first few packets are often
     * late.
     */
    static final long PATIENCE_NANOS = 20_000_000;

    /**
     * A poll that takes longer than this was preempted for another process's time slice, a delay that a sleeping worker
     * avoids.
     */
    static final long LONGEST_LOOK_NANOS = 1_000_000;

    /** The number of consecutive prompt packets that start polling. */
    static final int PROOF = 16;

    /** The number of further consecutive prompt packets that reset the accumulated delay and the backoff. */
    static final int SUCCESS = 64;

    /**
     * The maximum number of polls per packet, which bounds the wait even if the clock does not advance, as in simulations.
     */
    static final int MOST_LOOKS = 2000;

    private static final int LEAST_PAUSE = 16;
    private static final int LEAST_PAUSE_IF_BUSY = 1024;
    private static final int MOST_PAUSE = 4096;

    private @Nullable Object lastSource;
    private long lastNanos;
    private long lastLookNanos;
    private int looksLeft;
    private int proven;
    private int successes;
    private long lateNanos;

    /** The number of prompt packets that remain in the current backoff. */
    private int pause;

    private int nextPause = LEAST_PAUSE;

    /** Returns whether the worker should poll, because the next packet is expected soon. */
    boolean isOn() {
        return looksLeft > 0;
    }

    /** Records the packets received from a source. */
    @SuppressWarnings("ReferenceEquality") // sources are compared by identity
    void heard(Object source, int packets, long nowNanos) {
        looked(nowNanos);
        long gap = nowNanos - lastNanos;
        if (packets != 1 || source == lastSource) {
            end();
        } else if (gap > PROMPT_NANOS) {
            late(gap);
        } else {
            prompt();
        }
        lastSource = source;
        lastNanos = nowNanos;
        looksLeft = isUnderWay() ? MOST_LOOKS : 0;
    }

    /** Records a poll that found nothing. */
    void heardNothing(long nowNanos) {
        looked(nowNanos);
        looksLeft = nowNanos - lastNanos > PROMPT_NANOS ? 0 : Math.max(looksLeft - 1, 0);
    }

    private void looked(long nowNanos) {
        if (isOn() && nowNanos - lastLookNanos > LONGEST_LOOK_NANOS) {
            nextPause = Math.max(nextPause, LEAST_PAUSE_IF_BUSY);
            end();
        }
        lastLookNanos = nowNanos;
    }

    private boolean isUnderWay() {
        return proven == PROOF && pause == 0;
    }

    private void prompt() {
        if (!isUnderWay()) {
            proven = Math.min(proven + 1, PROOF);
            pause = Math.max(pause - 1, 0);
        } else if (++successes == SUCCESS) {
            lateNanos = 0;
            nextPause = LEAST_PAUSE;
        }
    }

    private void late(long gap) {
        lateNanos += gap;
        successes = 0;
        if (!isUnderWay() || lateNanos > PATIENCE_NANOS) {
            end();
        }
    }

    private void end() {
        if (isUnderWay()) {
            pause = nextPause;
            nextPause = Math.min(2 * nextPause, MOST_PAUSE);
        }
        proven = 0;
        successes = 0;
        lateNanos = 0;
    }
}
