package io.dunlin.node.packet.routes;

/**
 * Enforces a node's {@link RelayLimits} across all workers. A pair of nodes holds its place until it has been idle for
 * {@link #IDLE_NANOS}, so new pairs never displace established ones. The rate is limited by a token bucket.
 *
 * <p>Thread-safe. Workers call it once per run of packets, and it allocates only when the set of pairs changes.
 */
public final class RelayBudget {
    /** The time after its last packet at which a pair gives up its place. */
    public static final long IDLE_NANOS = 10_000_000_000L;

    /** The minimum interval between searches for idle pairs, which bounds the work that refused packets cause. */
    private static final long SWEEP_NANOS = 100_000_000;

    /** The bucket holds the bytes of this many seconds, so that TCP's bursts pass. */
    private static final double BURST_SECONDS = 0.1;

    /** The minimum size of the bucket: the datagrams of two GSO packets. */
    private static final double MIN_BURST = 128 << 10;

    private static final long GOLDEN = 0x9e37_79b9_7f4a_7c15L;
    private static final int MIN_SLOTS = 16;

    private volatile RelayLimits limits = RelayLimits.OFF;

    // An open-addressing hash table that is at most half full. A key of 0 marks an empty slot.
    private long[] keys = new long[MIN_SLOTS];
    private long[] usedNanos = new long[MIN_SLOTS];
    private int pairs;
    private long sweptNanos;

    private double tokens;
    private long refilledNanos;
    private boolean isBucketNew = true;

    RelayBudget() {}

    synchronized void setLimits(RelayLimits newLimits) {
        if (newLimits.maxPairs() < pairs) {
            keys = new long[MIN_SLOTS];
            usedNanos = new long[MIN_SLOTS];
            pairs = 0;
        }
        isBucketNew |= newLimits.bytesPerSecond() != limits.bytesPerSecond();
        limits = newLimits;
    }

    public boolean isOff() {
        return limits.maxPairs() == 0;
    }

    /**
     * Returns whether two nodes have a place at this relay, or could get one. Their order does not matter.
     *
     * @param claims whether to take or renew the place
     */
    public synchronized boolean admits(long one, long other, boolean claims, long nowNanos) {
        long key = (Math.min(one, other) * GOLDEN + Math.max(one, other)) * GOLDEN | 1;
        int slot = slotOf(key);
        if (keys[slot] == 0) {
            if (!hasPlace(nowNanos)) {
                return false;
            }
            if (!claims) {
                return true;
            }
            if (2 * (pairs + 1) > keys.length) {
                rebuild(nowNanos);
            }
            slot = slotOf(key);
            keys[slot] = key;
            pairs++;
        }
        if (claims) {
            usedNanos[slot] = nowNanos;
        }
        return true;
    }

    private int slotOf(long key) {
        int slot = (int) (key >>> Integer.SIZE) & keys.length - 1;
        while (keys[slot] != 0 && keys[slot] != key) {
            slot = slot + 1 & keys.length - 1;
        }
        return slot;
    }

    private boolean hasPlace(long nowNanos) {
        if (pairs >= limits.maxPairs() && Math.abs(nowNanos - sweptNanos) >= SWEEP_NANOS) {
            sweptNanos = nowNanos;
            if (activePairs(nowNanos) < pairs) {
                rebuild(nowNanos);
            }
        }
        return pairs < limits.maxPairs();
    }

    /** Copies the pairs that are not idle into a table that is at most a quarter full. */
    private void rebuild(long nowNanos) {
        long[] oldKeys = keys;
        long[] oldUsed = usedNanos;
        pairs = activePairs(nowNanos);
        keys = new long[Math.max(MIN_SLOTS, Integer.highestOneBit(pairs) << 3)];
        usedNanos = new long[keys.length];
        for (int old = 0; old < oldKeys.length; old++) {
            if (oldKeys[old] != 0 && nowNanos - oldUsed[old] < IDLE_NANOS) {
                int slot = slotOf(oldKeys[old]);
                keys[slot] = oldKeys[old];
                usedNanos[slot] = oldUsed[old];
            }
        }
    }

    /** Returns the number of pairs that hold a place. */
    public synchronized int activePairs(long nowNanos) {
        int active = 0;
        for (int slot = 0; slot < keys.length; slot++) {
            if (keys[slot] != 0 && nowNanos - usedNanos[slot] < IDLE_NANOS) {
                active++;
            }
        }
        return active;
    }

    /**
     * Takes up to {@code bytes} from the token bucket, and returns the number taken. The caller {@linkplain #refund
     * refunds} what does not make up a whole packet.
     */
    public synchronized int take(int bytes, long nowNanos) {
        double rate = (double) limits.bytesPerSecond();
        double burst = Math.max(MIN_BURST, rate * BURST_SECONDS);
        // Each worker reads the clock once per duty cycle, so the time may be behind that of the previous call.
        if (isBucketNew || nowNanos - refilledNanos > 0) {
            tokens = isBucketNew ? burst : Math.min(burst, tokens + (nowNanos - refilledNanos) * rate / 1e9);
            refilledNanos = nowNanos;
            isBucketNew = false;
        }
        int taken = (int) Math.min(bytes, tokens);
        tokens -= taken;
        return taken;
    }

    /** Returns unused bytes to the token bucket. */
    public synchronized void refund(int bytes) {
        tokens += bytes;
    }
}
