package io.dunlin.common.pacing;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A quantity that the networks of a node share, and the rule by which they share it: a network may hold what the others
 * leave, except for a reserve. Thread-safe.
 *
 * <p>One network alone gets seven eighths. A further one always gets at least half of what is left. Nothing is taken back,
 * but the network that holds the most is the first to be refused, so busy networks converge on equal shares as they
 * release and take.
 */
public final class FairPool {
    private final long capacity;
    private final AtomicLong used = new AtomicLong();

    public FairPool(long capacity) {
        this.capacity = capacity;
    }

    /**
     * Returns how much one network may hold in total.
     *
     * @param others how much all other networks hold
     */
    public static long limit(long capacity, long others) {
        long left = Math.max(0, capacity - others);
        long reserve = Math.min(left >> 1, (left + capacity) >> 4);
        return left - reserve;
    }

    public long capacity() {
        return capacity;
    }

    /** Returns how much all networks hold. */
    public long used() {
        return used.get();
    }

    /** Returns an empty share. The pool does not refer to it, so it need not be closed. */
    public Share newShare() {
        return new Share();
    }

    /** One network's part of the pool. Thread-safe. */
    public final class Share {
        private final AtomicLong held = new AtomicLong();

        private Share() {}

        public long held() {
            return held.get();
        }

        /** Returns how much the network may hold at present. */
        public long limit() {
            return FairPool.limit(capacity, used.get() - held.get());
        }

        /** Returns how much more the network may take, which is negative if it holds more than its limit. */
        public long available() {
            return limit() - held();
        }

        /** Takes an amount if it is available, and returns whether it was. */
        public boolean tryTake(long amount) {
            take(amount);
            boolean fits = available() >= 0;
            if (!fits) {
                release(amount);
            }
            return fits;
        }

        /** Takes an amount even if it exceeds the limit. */
        public void take(long amount) {
            used.addAndGet(amount);
            held.addAndGet(amount);
        }

        public void release(long amount) {
            held.addAndGet(-amount);
            used.addAndGet(-amount);
        }
    }
}
