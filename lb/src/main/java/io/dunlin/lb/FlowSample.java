package io.dunlin.lb;

import io.dunlin.common.pacing.FairSlots;

/**
 * The candidates for an eviction from a full shard. Flows are spread by a hash, so a sample also shows which networks hold the
 * most, and nothing has to be counted for each flow. Guarded by the shard's lock.
 */
final class FlowSample {
    private static final int CAPACITY = 32;

    /** By how many flows a network's count may trail the largest, and still be as large but for chance. */
    private static final int TOLERANCE = 2;

    private final int[] records = new int[CAPACITY];

    private final int[] vnis = new int[CAPACITY];
    private int size;

    void clear() {
        size = 0;
    }

    void add(int record, int vni) {
        vnis[size] = vni;
        records[size++] = record;
    }

    boolean isFull() {
        return size == CAPACITY;
    }

    int size() {
        return size;
    }

    int record(int index) {
        return records[index];
    }

    /** Returns one bit for each flow of the networks that hold the most. */
    long inLargestNetworks() {
        return FairSlots.ofLargestNetworks(vnis, 0, size, FairSlots.NONE, TOLERANCE);
    }
}
