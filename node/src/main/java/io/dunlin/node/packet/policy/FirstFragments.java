package io.dunlin.node.packet.policy;

import io.dunlin.common.pacing.FairSlots;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the verdicts on recent first fragments, so that the other fragments of each packet follow them. The table
 * has a fixed size, and evicts from the network that holds the most. Each worker has its own table, because the flow hash
 * sends all fragments of a packet to the same worker. Does not allocate.
 */
final class FirstFragments {
    private static final int SLOTS = 256;
    private static final int WAYS = 4;

    /**
     * Fragments are sent back to back. A short lifetime keeps a reused identification from inheriting a verdict. The clock
     * counts whole seconds, so a verdict lasts at least two.
     */
    private static final int LIFETIME_SECONDS = 3;

    private final long seed;

    /** The keys are keyed 64-bit hashes of the packets. A false match admits only a fragment that cannot be reassembled. */
    private final FairSlots slots = new FairSlots(SLOTS, WAYS, LIFETIME_SECONDS);

    private final @Nullable Verdict[] verdicts = new Verdict[SLOTS];

    FirstFragments(long seed) {
        this.seed = seed;
    }

    void put(PacketFlow first, int vni, Guard receiver, Verdict verdict, int now) {
        verdicts[slots.put(vni, keyOf(first, receiver), now)] = verdict;
    }

    /** Returns the verdict on the packet's first fragment, or null if that fragment has not been seen. */
    @Nullable
    Verdict get(PacketFlow later, int vni, Guard receiver, int now) {
        int slot = slots.find(vni, keyOf(later, receiver), now);
        return slot == FairSlots.NONE ? null : verdicts[slot];
    }

    /** The key includes the receiver, because the members of a multicast group have different rules. */
    private long keyOf(PacketFlow packet, Guard receiver) {
        long hash = TrackedFlows.mix(seed, receiver.number());
        hash = TrackedFlows.mix(TrackedFlows.mix(hash, packet.sourceHigh), packet.sourceLow);
        hash = TrackedFlows.mix(TrackedFlows.mix(hash, packet.destinationHigh), packet.destinationLow);
        return TrackedFlows.mix(hash, packet.fragment);
    }
}
