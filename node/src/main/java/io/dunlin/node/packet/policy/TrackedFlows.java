package io.dunlin.node.packet.policy;

import java.util.concurrent.locks.StampedLock;

/**
 * The flows of one guarded endpoint: a map from a peer's address and {@linkplain #ports the ports} to a
 * {@link FlowState}. Each endpoint has its own table, so it cannot evict the flows of another, and the next owner of its
 * address inherits nothing.
 *
 * <p>A flow is stored in one of two buckets of {@value #WAYS} slots, which bounds the work per packet. Nothing sweeps the
 * table: a new flow takes a slot that is free or past its deadline. If there is none, the table doubles, which is its
 * only allocation. If it may not grow, the least valuable flow in the two buckets is evicted.
 *
 * <p>Thread-safe. Lookups read optimistically and write nothing. Because deadlines are whole seconds, a busy flow takes
 * the lock once a second.
 */
final class TrackedFlows {
    /** The size limit of one table, which then takes 8 MiB. */
    static final int MAX_SLOTS = 1 << 18;

    /** The size up to which a table grows even if the node's budget is used up. It then takes 128 KiB. */
    static final int GUARANTEED_SLOTS = 1 << 12;

    private static final int INITIAL_SLOTS = 32;
    private static final int WAYS = 8;
    private static final int ABSENT = -1;

    // The layout of a slot, in longs.
    private static final int PORTS = 0;
    private static final int PEER_LOW = 1;
    private static final int PEER_HIGH = 2;
    private static final int STATE = 3;
    private static final int WORDS = 4;

    private static final int BUCKET_WORDS = WAYS * WORDS;

    private final long seed;
    private final FlowBudget budget;

    /** Detects writes during a lookup. Threads wait on the monitor instead, because waiting for this lock allocates. */
    private final StampedLock version = new StampedLock();

    // Written under the monitor.
    private long[] words = new long[INITIAL_SLOTS * WORDS];
    private long reservedBytes;
    private boolean isReleased;

    /**
     * Creates an empty table.
     *
     * @param seed a secret hash seed, so that peers cannot choose colliding flows
     */
    TrackedFlows(long seed, FlowBudget budget) {
        this.seed = seed;
        this.budget = budget;
    }

    /** Combines the part of a flow's key that is not the peer's address. */
    static long ports(int protocol, int ownPort, int peerPort) {
        return (long) protocol << Integer.SIZE | (long) ownPort << Short.SIZE | peerPort;
    }

    /** Returns the state of a flow, even if its deadline has passed, or {@link FlowState#NONE}. */
    long get(long high, long low, long ports) {
        long stamp = version.tryOptimisticRead();
        long state = stateOf(high, low, ports);
        if (version.validate(stamp)) {
            return state;
        }
        synchronized (this) {
            return stateOf(high, low, ports);
        }
    }

    private long stateOf(long high, long low, long ports) {
        long[] table = words;
        int slot = find(table, high, low, ports);
        return slot == ABSENT ? FlowState.NONE : table[slot + STATE];
    }

    /**
     * Stores the state of a flow. A flow that the peer opened never displaces one that the endpoint opened, and is not
     * stored if there is no other room.
     *
     * @return whether an open flow of the endpoint had to be evicted
     */
    synchronized boolean put(long high, long low, long ports, long state, int now) {
        long stamp = version.writeLock();
        try {
            int slot = find(words, high, low, ports);
            boolean evicts = false;
            if (slot == ABSENT) {
                boolean isForPeer = FlowState.isAccepted(state, now);
                slot = leastValuable(hash(high, low, ports), now);
                while (!isReusable(words[slot + STATE], now) && grow(isForPeer)) {
                    slot = leastValuable(hash(high, low, ports), now);
                }
                long old = words[slot + STATE];
                evicts = FlowState.isOpened(old, now) && !FlowState.isClosed(old);
                if (evicts && isForPeer) {
                    return false;
                }
                if (evicts && FlowState.isInUse(old, now)) {
                    budget.reportOverflow();
                }
                words[slot + PORTS] = ports;
                words[slot + PEER_LOW] = low;
                words[slot + PEER_HIGH] = high;
            }
            words[slot + STATE] = state;
            return evicts;
        } finally {
            version.unlockWrite(stamp);
        }
    }

    /** Returns the table's memory to the budget. A worker that still uses the table can no longer make it grow. */
    synchronized void release() {
        isReleased = true;
        budget.release(reservedBytes);
        reservedBytes = 0;
    }

    synchronized int slots() {
        return words.length / WORDS;
    }

    private int find(long[] table, long high, long low, long ports) {
        long hash = hash(high, low, ports);
        int slot = findIn(table, bucket(table, (int) hash), high, low, ports);
        return slot != ABSENT ? slot : findIn(table, bucket(table, (int) (hash >>> Integer.SIZE)), high, low, ports);
    }

    /** Searches one bucket. Slots are filled in order and never emptied, so the first free slot ends the search. */
    private static int findIn(long[] table, int bucket, long high, long low, long ports) {
        for (int slot = bucket; slot < bucket + BUCKET_WORDS && table[slot + STATE] != FlowState.NONE; slot += WORDS) {
            if (table[slot + PORTS] == ports && table[slot + PEER_LOW] == low && table[slot + PEER_HIGH] == high) {
                return slot;
            }
        }
        return ABSENT;
    }

    /** Selects the slot for a new flow. The buckets are searched in step, so the emptier one is preferred. */
    private int leastValuable(long hash, int now) {
        int first = bucket(words, (int) hash);
        int second = bucket(words, (int) (hash >>> Integer.SIZE));
        int least = first;
        for (int i = 1; i < 2 * WAYS; i++) {
            int slot = (i % 2 == 0 ? first : second) + i / 2 * WORDS;
            if (value(words[slot + STATE], now) < value(words[least + STATE], now)) {
                least = slot;
            }
        }
        return least;
    }

    /** Ranks a slot: free, then past its deadline, then closed or a peer's, and last the endpoint's open flows. */
    private static long value(long state, int now) {
        if (state == FlowState.NONE) {
            return Long.MIN_VALUE;
        }
        boolean isOpen = FlowState.isOpened(state, now) && !FlowState.isClosed(state);
        return (isOpen ? 1L << Integer.SIZE : 0) + FlowState.remaining(state, now);
    }

    private static boolean isReusable(long state, int now) {
        return state == FlowState.NONE || FlowState.remaining(state, now) < 0;
    }

    /** Doubles the table if it may. Each bucket splits into two, so every flow finds a slot. */
    private boolean grow(boolean isForPeer) {
        long[] old = words;
        int slots = old.length / WORDS;
        long bytes = slots < GUARANTEED_SLOTS ? 0 : (long) old.length * Long.BYTES;
        if (slots == MAX_SLOTS || isReleased || bytes > 0 && !budget.reserve(bytes, isForPeer)) {
            return false;
        }
        reservedBytes += bytes;
        var grown = new long[2 * old.length];
        for (int from = 0; from < old.length; from += WORDS) {
            if (old[from + STATE] != FlowState.NONE) {
                long hash = hash(old[from + PEER_HIGH], old[from + PEER_LOW], old[from + PORTS]);
                boolean isInFirst = bucket(old, (int) hash) == from - from % BUCKET_WORDS;
                int to = bucket(grown, (int) (isInFirst ? hash : hash >>> Integer.SIZE));
                while (grown[to + STATE] != FlowState.NONE) {
                    to += WORDS;
                }
                System.arraycopy(old, from, grown, to, WORDS);
            }
        }
        words = grown;
        return true;
    }

    private static int bucket(long[] table, int hash) {
        return hash * BUCKET_WORDS & table.length - 1;
    }

    private long hash(long high, long low, long ports) {
        return mix(mix(mix(mix(seed, high), low), ports), 0);
    }

    static long mix(long hash, long word) {
        long mixed = (hash ^ word) * 0x9E37_79B9_7F4A_7C15L;
        return mixed ^ mixed >>> Integer.SIZE;
    }
}
