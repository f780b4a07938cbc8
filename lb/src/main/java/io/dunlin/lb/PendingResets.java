package io.dunlin.lb;

import io.dunlin.vxlan.wire.Memory;

/**
 * Copies of the open TCP flows that a packet has removed from a shard, whose ends the next {@link FlowSweep} resets. The
 * packet's own batch has no room for that. Guarded by the shard's lock.
 */
final class PendingResets {
    /** The ends of further flows get a RST only when they send. */
    private static final int CAPACITY = 16;

    private final byte[] copies = new byte[CAPACITY * FlowRecord.BYTES];
    private int count;

    void add(Memory records, int at) {
        if (count < CAPACITY) {
            records.get(at, copies, count++ * FlowRecord.BYTES, FlowRecord.BYTES);
        }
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
