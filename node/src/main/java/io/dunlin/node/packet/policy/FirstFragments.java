package io.dunlin.node.packet.policy;

import org.jspecify.annotations.Nullable;

/**
 * Remembers the verdicts on recent first fragments, so that the other fragments of each packet follow them. The table
 * has a fixed size, and a collision overwrites the older verdict. Each worker has its own table, because the flow hash
 * sends all fragments of a packet to the same worker. Does not allocate.
 */
final class FirstFragments {
    private static final int SLOTS = 256;

    /** Fragments are sent back to back. A short lifetime keeps a reused identification from inheriting a verdict. */
    private static final int LIFETIME_SECONDS = 2;

    private final long seed;

    /** The keyed 64-bit hashes of the packets. A false match admits only a fragment that cannot be reassembled. */
    private final long[] keys = new long[SLOTS];

    private final int[] seen = new int[SLOTS];
    private final @Nullable Verdict[] verdicts = new Verdict[SLOTS];

    FirstFragments(long seed) {
        this.seed = seed;
    }

    void put(PacketFlow first, Guard receiver, Verdict verdict, int now) {
        long key = keyOf(first, receiver);
        int slot = (int) key & SLOTS - 1;
        keys[slot] = key;
        seen[slot] = now;
        verdicts[slot] = verdict;
    }

    /** Returns the verdict on the packet's first fragment, or null if that fragment has not been seen. */
    @Nullable
    Verdict get(PacketFlow later, Guard receiver, int now) {
        long key = keyOf(later, receiver);
        int slot = (int) key & SLOTS - 1;
        return keys[slot] == key && now - seen[slot] <= LIFETIME_SECONDS ? verdicts[slot] : null;
    }

    /** The key includes the receiver, because the members of a multicast group have different rules. */
    private long keyOf(PacketFlow packet, Guard receiver) {
        long hash = TrackedFlows.mix(seed, receiver.number());
        hash = TrackedFlows.mix(TrackedFlows.mix(hash, packet.sourceHigh), packet.sourceLow);
        hash = TrackedFlows.mix(TrackedFlows.mix(hash, packet.destinationHigh), packet.destinationLow);
        return TrackedFlows.mix(hash, packet.fragment);
    }
}
