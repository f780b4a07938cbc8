package io.dunlin.lb;

/**
 * A FIFO queue of the half-open (not yet established) flows in a flow table shard, identified by record index. Guarded
 * by the shard's lock.
 */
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
     * @param capacity the exclusive upper bound of flow record indexes
     */
    OpeningQueue(int capacity) {
        next = new int[capacity];
        previous = new int[capacity];
        isQueued = new boolean[capacity];
    }

    /** Returns the record index of the oldest queued flow, or {@link FlowShard#NONE} if the queue is empty. */
    int oldest() {
        return oldest;
    }

    /** Returns the record index of the flow queued after the given flow, or {@link FlowShard#NONE} if there is none. */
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

    /** Removes a flow, which must be in the queue. */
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
