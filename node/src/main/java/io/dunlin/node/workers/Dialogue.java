package io.dunlin.node.workers;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a worker looks for the next packet instead of sleeping. To wake an idle processor takes longer than a packet's whole way through the node, so a worker stays awake while
 * single packets come from two sides by turns, each soon after the other: somebody waits for every one of them. Bulk, floods, packets that are far apart and an idle node never poll.
 *
 * <p>A wait that was in vain doubles the number of prompt packets that it takes to try again, so a busy host, where polling loses the processor, hardly polls. Worker's thread.
 */
final class Dialogue {
    /** The longest time from one packet to the next. */
    static final long PROMPT_NANOS = 200_000;

    static final int LEAST_PROOF = 16;
    private static final int MOST_PROOF = 4096;

    /** So many packets in a row that polling found make up for all waits in vain. */
    static final int SUCCESS = 64;

    /** Ends a wait also where the clock stands still, as in simulations. */
    static final int MOST_LOOKS = 1000;

    private @Nullable Object lastSource;
    private long lastNanos;
    private int prompt;
    private int proof = LEAST_PROOF;
    private int looks;

    /** Whether the next packet is about to come. */
    boolean isOn() {
        return prompt >= proof;
    }

    /** Notes what a source brought. */
    @SuppressWarnings("ReferenceEquality") // a source is an identity
    void heard(Object source, int packets, long nowNanos) {
        if (packets != 1 || source == lastSource || nowNanos - lastNanos > PROMPT_NANOS) {
            end();
        } else if (++prompt == proof + SUCCESS) {
            proof = LEAST_PROOF;
            prompt = LEAST_PROOF;
        }
        lastSource = source;
        lastNanos = nowNanos;
        looks = 0;
    }

    /** Notes a look that found nothing. */
    void heardNothing(long nowNanos) {
        if (++looks >= MOST_LOOKS || nowNanos - lastNanos > PROMPT_NANOS) {
            end();
        }
    }

    private void end() {
        if (isOn()) {
            proof = Math.min(2 * proof, MOST_PROOF);
        }
        prompt = 0;
    }
}
