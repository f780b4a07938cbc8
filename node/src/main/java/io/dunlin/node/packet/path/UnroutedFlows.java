package io.dunlin.node.packet.path;

import io.dunlin.node.packet.policy.NetworkRates;
import io.dunlin.vxlan.wire.Vni;

/**
 * Remembers since when flows have had no route. A new endpoint's route may only be late, so a flow gets an error only once
 * it has kept trying for as long as Linux waits for ARP. A flow keeps its slot while it waits, except against a network that
 * holds fewer slots. Confined to the worker's thread, and allocates only on first use.
 */
final class UnroutedFlows {
    /** This is a little less than three seconds, so that the SYN that TCP repeats at that time gets the error. */
    static final long TIMEOUT_NANOS = 2_500_000_000L;

    /** A flow that has been quiet for this long starts over. It exceeds the pauses between the first repeated SYNs. */
    static final long MEMORY_NANOS = 5_000_000_000L;

    private static final int SLOTS = 4096;

    // The layout of a slot, in longs.
    private static final int KEY = 0;
    private static final int FIRST = 1;
    private static final int LATEST = 2;
    private static final int WORDS = 3;

    private final int[] slotsByNetwork = new int[NetworkRates.BUCKETS];
    private long[] words = {};

    /** Records a packet that has no route, and returns whether its flow has waited long enough. */
    boolean isOverdue(int vni, int flowHash, long nowNanos) {
        if (words.length == 0) {
            words = new long[SLOTS * WORDS];
        }
        long key = Long.MIN_VALUE | (long) vni << Integer.SIZE | Integer.toUnsignedLong(flowHash);
        int at = Math.floorMod(flowHash, SLOTS) * WORDS;
        boolean isRecent = words[at + KEY] != 0 && nowNanos - words[at + LATEST] < MEMORY_NANOS;
        int own = NetworkRates.bucketOf(vni);
        int holder = NetworkRates.bucketOf((int) (words[at + KEY] >>> Integer.SIZE) & Vni.MAX);
        if (isRecent
                && words[at + KEY] != key
                && nowNanos - words[at + FIRST] < MEMORY_NANOS
                && slotsByNetwork[holder] <= slotsByNetwork[own]) {
            return false; // The slot's flow is still waiting for its error, and this one gets it later.
        }
        if (!isRecent || words[at + KEY] != key) {
            slotsByNetwork[holder] -= words[at + KEY] == 0 ? 0 : 1;
            slotsByNetwork[own]++;
            words[at + KEY] = key;
            words[at + FIRST] = nowNanos;
        }
        words[at + LATEST] = nowNanos;
        return nowNanos - words[at + FIRST] >= TIMEOUT_NANOS;
    }
}
