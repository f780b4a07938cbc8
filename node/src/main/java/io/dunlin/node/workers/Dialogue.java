package io.dunlin.node.workers;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a worker looks for the next packet instead of sleeping. To wake an idle processor takes longer than a packet's whole way through the node, so a worker stays awake while
 * single packets come from two sides by turns, each soon after the other: somebody waits for every one of them. Bulk, floods, packets that are far apart and an idle node never poll.
 *
 * <p>After a dialogue has ended, the worker sleeps between packets for a pause, which is twice as long each time. It is long at once where polling lost the processor, so a busy host
 * hardly polls. The packets of a pause need not come in a row: a machine that is slow to wake never has thousands of prompt ones without a late one (docs/adr/0035). Worker's thread.
 */
final class Dialogue {
    /** The longest wait for a packet. It has room for the wake-ups of a peer that sleeps, or each of two nodes would wait for the other to begin. */
    static final long PROMPT_NANOS = 400_000;

    /** What late packets may take together before they end a dialogue. In a virtual machine the first ones are often late, and then no more. */
    static final long PATIENCE_NANOS = 20_000_000;

    /** A look that takes longer has waited for another program's time slice, which a worker that is woken need not do. */
    static final long LONGEST_LOOK_NANOS = 1_000_000;

    /** So many prompt packets in a row begin a dialogue. */
    static final int PROOF = 16;

    /** So many more in a row make up for all late ones, and for all pauses. */
    static final int SUCCESS = 64;

    /** Ends a wait also where the clock stands still, as in simulations. */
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

    /** Prompt packets that are still to be slept for. */
    private int pause;

    private int nextPause = LEAST_PAUSE;

    /** Whether the next packet is about to come. */
    boolean isOn() {
        return looksLeft > 0;
    }

    /** Notes what a source brought. */
    @SuppressWarnings("ReferenceEquality") // a source is an identity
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

    /** Notes a look that found nothing. */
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
