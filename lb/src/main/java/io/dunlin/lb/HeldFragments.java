package io.dunlin.lb;

import io.dunlin.common.pacing.FairSlots;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;

/**
 * Buffers IP fragments that arrive before the first fragment of their datagram, which contains the ports. RFC 4787
 * (REQ-14) requires a NAT to handle such reordering. When the first fragment arrives, the buffered fragments are
 * appended to its batch. At most {@value #MAX_FRAGMENTS} fragments are buffered; beyond that, the network that holds
 * the most loses its oldest. The buffer is allocated on first use. Not thread-safe: each worker has its own instance.
 */
final class HeldFragments {
    private static final int MAX_FRAGMENTS = 16;
    /** The maximum length of a buffered fragment in bytes, equal to the size of an Ethernet jumbo frame. */
    private static final int MAX_LENGTH = 9216;
    /** How long a buffered fragment stays valid, equal to the IP reassembly timeout (RFC 8200 section 4.5). */
    private static final long LIFETIME_NANOS = 60_000_000_000L;

    private static final int FREE = 0;

    private Memory memory = Memory.of(new byte[0]);
    private final int[] length = new int[MAX_FRAGMENTS];
    private final int[] vni = new int[MAX_FRAGMENTS];
    private final int[] identification = new int[MAX_FRAGMENTS];
    private final Addresses[] addresses = new Addresses[MAX_FRAGMENTS];
    private final FairSlots slots = new FairSlots(MAX_FRAGMENTS, MAX_FRAGMENTS, LIFETIME_NANOS);
    private int held;

    HeldFragments() {
        for (int i = 0; i < MAX_FRAGMENTS; i++) {
            addresses[i] = new Addresses();
        }
    }

    /** Returns whether an IP fragment is small enough to be buffered. */
    static boolean fits(PacketBatch batch, int index) {
        return batch.length(index) <= MAX_LENGTH;
    }

    /**
     * Stores a copy of a fragment that {@link #fits}.
     *
     * @return whether another fragment was evicted
     */
    boolean hold(PacketBatch batch, int index, int network, int id, Addresses from, long nowNanos) {
        if (memory.size() == 0) {
            memory = Memory.of(new byte[MAX_FRAGMENTS * MAX_LENGTH]);
        }
        int slot = slots.add(network, nowNanos);
        boolean isTaken = length[slot] != FREE;
        held += isTaken ? 0 : 1;
        batch.memory().copyTo(memory, batch.start(index), slot * MAX_LENGTH, batch.length(index));
        length[slot] = batch.length(index);
        vni[slot] = network;
        identification[slot] = id;
        addresses[slot].copy(from);
        return isTaken;
    }

    /**
     * Appends the buffered fragments of a datagram to the batch, until the batch is full. Called when the datagram's
     * first fragment arrives.
     */
    void release(PacketBatch batch, int network, int id, Addresses from, long nowNanos) {
        for (int slot = 0; held > 0 && slot < MAX_FRAGMENTS; slot++) {
            boolean matches = length[slot] != FREE
                    && identification[slot] == id
                    && vni[slot] == network
                    && addresses[slot].isSame(from);
            if (matches && batch.receivesLeft() > 0) {
                if (slots.isLive(slot, nowNanos)) {
                    memory.copyTo(batch.memory(), slot * MAX_LENGTH, batch.nextStart(), length[slot]);
                    batch.append(length[slot]);
                }
                length[slot] = FREE;
                slots.free(slot);
                held--;
            }
        }
    }
}
