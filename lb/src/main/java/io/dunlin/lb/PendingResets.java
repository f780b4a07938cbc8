package io.dunlin.lb;

import io.dunlin.common.pacing.FairSlots;
import io.dunlin.vxlan.wire.Memory;

/**
 * Copies of the open TCP flows that a packet has removed from a shard, whose ends the next {@link FlowSweep} resets. The
 * packet's own batch has no room for that. Guarded by the shard's lock.
 */
final class PendingResets {
    /** A further flow replaces one of the network that holds the most, whose ends get a RST only when they send. */
    private static final int CAPACITY = 16;

    private final byte[] copies = new byte[CAPACITY * FlowRecord.BYTES];
    private final int[] vnis = new int[CAPACITY];
    private int count;

    void add(Memory records, int at) {
        int vni = FlowRecord.vni(records, at);
        int slot = count < CAPACITY
                ? count++
                : Long.numberOfTrailingZeros(FairSlots.ofLargestNetworks(vnis, 0, CAPACITY, vni, 0));
        vnis[slot] = vni;
        records.get(at, copies, slot * FlowRecord.BYTES, FlowRecord.BYTES);
    }

    /** Moves a flow record to the start of the given memory. Returns false if there is none. */
    boolean poll(Memory into) {
        if (count == 0) {
            return false;
        }
        into.put(0, copies, --count * FlowRecord.BYTES, FlowRecord.BYTES);
        return true;
    }
}
