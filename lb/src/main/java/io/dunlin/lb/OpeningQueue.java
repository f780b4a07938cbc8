package io.dunlin.lb;

/** The record numbers of a shard's opening flows, in insertion order. Guarded by the shard's lock. */
final class OpeningQueue {
    private static final int NONE = FlowShard.NONE;

    private final int[] next;
    private final int[] previous;
    private final boolean[] isQueued;
    private int oldest = NONE;
    private int newest = NONE;

    /**
     * Creates an empty queue.
     *
     * @param capacity the exclusive upper bound of record numbers
     */
    OpeningQueue(int capacity) {
        next = new int[capacity];
        previous = new int[capacity];
        isQueued = new boolean[capacity];
    }

    /** Returns the oldest record, or {@link FlowShard#NONE} if the queue is empty. */
    int oldest() {
        return oldest;
    }

    /** Returns the successor of a queued record, or {@link FlowShard#NONE} if it is the last. */
    int next(int record) {
        return next[record];
    }

    boolean contains(int record) {
        return isQueued[record];
    }

    void add(int record) {
        isQueued[record] = true;
        next[record] = NONE;
        previous[record] = newest;
        if (newest == NONE) {
            oldest = record;
        } else {
            next[newest] = record;
        }
        newest = record;
    }

    /** Removes a record, which must be in the queue. */
    void remove(int record) {
        isQueued[record] = false;
        int before = previous[record];
        int after = next[record];
        if (before == NONE) {
            oldest = after;
        } else {
            next[before] = after;
        }
        if (after == NONE) {
            newest = before;
        } else {
            previous[after] = before;
        }
    }
}
