package io.dunlin.tcp;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that all connections of a node may hold together, like {@code tcp_mem} on Linux. Every {@link TcpStack} of the node shares one instance. Thread-safe.
 *
 * <p>Memory is counted in two parts, so that a few fast connections and many slow ones cannot starve each other:
 *
 * <ul>
 *   <li><b>Basic</b> memory is what a connection needs to work at all: its objects, and buffers for a segment or two. New connections are refused once it reaches three quarters of the limit.
 *   <li><b>Bulk</b> memory is every larger buffer. It may take half of what basic memory leaves. When a quarter of that is in use, the budget is <i>under pressure</i>: each buffer is limited to
 *       a share of what is still free, and stalled connections give their bulk memory back.
 * </ul>
 *
 * <p>The counters change when a buffer is allocated or released, never for each packet. Checking and charging are separate steps, so each thread can exceed a threshold by one buffer.
 */
public final class BufferBudget {
    private static final long MIN_LIMIT = 1 << 18;

    /** Keeps the arithmetic in range when the JVM reports an unlimited heap. */
    private static final long MAX_LIMIT = 1L << 40;

    private static final int MANY_STALLED = 32;

    private final long limit;
    private final AtomicLong basic = new AtomicLong();
    private final AtomicLong bulk = new AtomicLong();

    /** The part of {@link #bulk} that could not be reclaimed from stalled connections. */
    private final AtomicLong stalledBulk = new AtomicLong();

    private final AtomicInteger stalled = new AtomicInteger();
    private final AtomicInteger timeWaiting = new AtomicInteger();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong pruned = new AtomicLong();
    private final AtomicLong evicted = new AtomicLong();

    /**
     * Creates a budget with nothing in use.
     *
     * @param limit in bytes, from 256 KiB to 1 TiB
     */
    public BufferBudget(long limit) {
        if (limit < MIN_LIMIT || limit > MAX_LIMIT) {
            throw new IllegalArgumentException(
                    "a buffer budget must be from " + MIN_LIMIT + " to " + MAX_LIMIT + " bytes: " + limit);
        }
        this.limit = limit;
    }

    /** Creates a budget of half the JVM's maximum heap. */
    public static BufferBudget ofHeap() {
        return new BufferBudget(Math.clamp(Runtime.getRuntime().maxMemory() / 2, MIN_LIMIT, MAX_LIMIT));
    }

    // ------------------------------------------------------------------ monitoring

    /** Returns the limit, in bytes. */
    public long limit() {
        return limit;
    }

    /** Returns the bytes in use. */
    public long used() {
        return basic.get() + bulk.get();
    }

    /** Returns whether windows and send buffers are being limited. This is normal on a busy node. */
    public boolean isUnderPressure() {
        long basicNow = basic.get();
        return basicNow > limit / 2 || bulk.get() > bulkLimit(basicNow) / 4;
    }

    /** Returns whether new connections are being refused. */
    public boolean isFull() {
        return basic.get() >= limit / 4 * 3 || used() >= limit;
    }

    /** Returns the number of connections whose buffered data is not being read by the application or acknowledged by the peer. */
    public int stalledConnections() {
        return stalled.get();
    }

    /** Returns how many connections and UDP flows have been refused for lack of memory. */
    public long refusedConnections() {
        return refused.get();
    }

    /** Returns how often received data was discarded before it was acknowledged. The peer retransmits such data. */
    public long prunedBuffers() {
        return pruned.get();
    }

    /** Returns how many stalled connections have been reset so that others could continue. */
    public long evictedConnections() {
        return evicted.get();
    }

    // ------------------------------------------------------------------ admission

    /**
     * Reserves memory for a connection that no {@link TcpStack} knows yet, such as a relay that is still dialing.
     *
     * @return false if the budget {@linkplain #isFull is full}; that counts as a refused connection
     */
    public boolean tryReserve(int bytes) {
        boolean isAdmitted = admitsConnection();
        if (isAdmitted) {
            basic.addAndGet(bytes);
        }
        return isAdmitted;
    }

    /**
     * Reserves memory for a UDP flow. Flows are refused earlier than connections, because a single datagram with a
     * forged source address opens one.
     *
     * @return false if the budget is insufficient; that counts as a refused connection
     */
    public boolean tryReserveFlow(int bytes) {
        if (basic.get() >= limit / 2) {
            refused.incrementAndGet();
            return false;
        }
        return tryReserve(bytes);
    }

    /** Releases a reservation. Call it exactly once for each successful one, with the same number of bytes. */
    public void release(int bytes) {
        basic.addAndGet(-bytes);
    }

    /** Returns whether the budget allows another connection. A result of false counts as a refused connection. */
    public boolean admitsConnection() {
        boolean isFull = isFull();
        if (isFull) {
            refused.incrementAndGet();
        }
        return !isFull;
    }

    /** Admits a connection to TIME-WAIT unless those already take a sixteenth of the limit, like {@code tcp_max_tw_buckets} on Linux. */
    boolean enterTimeWait() {
        boolean hasCapacity = timeWaiting.get() < limit / 16 / ConnectionMemory.OBJECT_OVERHEAD;
        if (hasCapacity) {
            timeWaiting.incrementAndGet();
        }
        return hasCapacity;
    }

    void leaveTimeWait() {
        timeWaiting.decrementAndGet();
    }

    // ------------------------------------------------------------------ buffers

    private long bulkLimit(long basicNow) {
        return Math.max(0, limit - basicNow) / 2;
    }

    boolean hasBasic(int more) {
        return used() + more <= limit;
    }

    boolean hasBulk(int more) {
        return bulk.get() + more <= bulkLimit(basic.get());
    }

    /**
     * Returns the current size limit for one buffer: a power of two, or 0. Under pressure it is an eighth of the free
     * bulk memory, so busy connections converge on equal shares and always leave memory for one more.
     *
     * @param held the buffer's current size, in bytes
     */
    int share(int held) {
        long bulkLimit = bulkLimit(basic.get());
        long share = isUnderPressure() ? (bulkLimit - bulk.get() + held) / 8 : bulkLimit / 4;
        return Integer.highestOneBit(Math.clamp(share, 0, Integer.MAX_VALUE));
    }

    /** Adds to the basic and bulk counters. Negative values release memory. */
    void charge(int basicBytes, int bulkBytes) {
        if (basicBytes != 0) {
            basic.addAndGet(basicBytes);
        }
        if (bulkBytes != 0) {
            bulk.addAndGet(bulkBytes);
        }
    }

    // ------------------------------------------------------------------ stalled connections

    /**
     * Returns whether so many connections are stalled that the kernel memory they pin, locally and at their peers, must
     * be limited too.
     */
    boolean hasManyStalled() {
        return stalled.get() >= MANY_STALLED;
    }

    void countStalled(int connections, int bulkBytes) {
        stalled.addAndGet(connections);
        stalledBulk.addAndGet(bulkBytes);
    }

    /** Returns whether active connections are starved by memory of the kind that a stalled connection holds. */
    boolean needsEviction(boolean holdsBulk) {
        return used() > limit - limit / 32 || holdsBulk && stalledBulk.get() > bulkLimit(basic.get()) / 4 * 3;
    }

    void countPruned() {
        pruned.incrementAndGet();
    }

    void countEvicted() {
        evicted.incrementAndGet();
    }
}
