package io.dunlin.tcp;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total heap memory used by all connections of a node, like {@code tcp_mem} on Linux. Every {@link TcpStack}
 * of the node shares one instance. Thread-safe.
 *
 * <p>Memory is accounted in two categories, so that a few fast connections and many slow ones cannot starve each other:
 * <ul>
 *   <li><b>Basic</b> memory is the minimum that a connection needs: its objects, and buffers for one or two segments.
 *       New connections are refused once basic memory reaches 75% of the limit.
 *   <li><b>Bulk</b> memory consists of all larger buffers. It is limited to half of the memory not used as basic
 *       memory. Once 25% of that allowance is in use, the budget is under <i>memory pressure</i>: each buffer is
 *       limited to a fraction of the remaining memory, and stalled connections release their bulk memory.
 * </ul>
 *
 * <p>The counters are updated when a buffer is allocated or released, not per packet. Checking a limit and charging
 * memory are not atomic, so each thread can exceed a threshold by one buffer.
 */
public final class BufferBudget {
    private static final long MIN_LIMIT = 1 << 18;

    /**
     * The largest allowed budget, in bytes. The cap prevents arithmetic overflow when the JVM reports an unlimited
     * heap.
     */
    private static final long MAX_LIMIT = 1L << 40;

    /** In a shared heap, bulk memory may take this fraction of the heap, but always enough for one fast connection. */
    private static final int SHARED_BULK_DIVISOR = 16;

    private static final long MIN_SHARED_BULK = 8 << 20;

    private static final int MANY_STALLED = 32;

    private final long limit;
    private final long maxBulk;
    private final AtomicLong basic = new AtomicLong();
    private final AtomicLong bulk = new AtomicLong();

    /**
     * The amount of large-buffer memory ({@link #bulk}) that stalled connections hold and that could not be reclaimed,
     * in bytes.
     */
    private final AtomicLong stalledBulk = new AtomicLong();

    private final AtomicInteger stalled = new AtomicInteger();
    private final AtomicInteger timeWaiting = new AtomicInteger();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong pruned = new AtomicLong();
    private final AtomicLong evicted = new AtomicLong();

    private volatile @Nullable Runnable onRefusal;

    /**
     * Creates an empty memory budget.
     *
     * @param limit the memory limit in bytes, from 256 KiB to 1 TiB
     */
    public BufferBudget(long limit) {
        this(limit, limit);
    }

    private BufferBudget(long limit, long maxBulk) {
        if (limit < MIN_LIMIT || limit > MAX_LIMIT) {
            throw new IllegalArgumentException(
                    "invalid buffer memory limit " + limit + ": expected " + MIN_LIMIT + " to " + MAX_LIMIT + " bytes");
        }
        this.limit = limit;
        this.maxBulk = maxBulk;
    }

    /** Creates a budget of half the JVM's maximum heap. */
    public static BufferBudget ofHeap() {
        return new BufferBudget(halfOf(Runtime.getRuntime().maxMemory()));
    }

    /**
     * Creates a budget for a heap that belongs to an application. It admits as many connections as {@link #ofHeap}, but
     * bulk memory, which only adds speed, takes at most 1/16 of the heap, or 8 MiB if that is more.
     *
     * @param heap the maximum size of the heap, in bytes
     */
    public static BufferBudget ofSharedHeap(long heap) {
        return new BufferBudget(halfOf(heap), Math.max(MIN_SHARED_BULK, heap / SHARED_BULK_DIVISOR));
    }

    private static long halfOf(long heap) {
        return Math.clamp(heap / 2, MIN_LIMIT, MAX_LIMIT);
    }

    // ------------------------------------------------------------------ monitoring

    /** Returns the memory limit, in bytes. */
    public long limit() {
        return limit;
    }

    /** Returns the amount of memory in use, in bytes. */
    public long used() {
        return basic.get() + bulk.get();
    }

    /** Returns whether memory pressure is limiting receive windows and send buffers. This is normal on a busy node. */
    public boolean isUnderPressure() {
        long basicNow = basic.get();
        return basicNow > limit / 2 || bulk.get() > bulkLimit(basicNow) / 4;
    }

    /** Returns whether the memory budget is exhausted, so that new connections are refused. */
    public boolean isFull() {
        return basic.get() >= limit / 4 * 3 || used() >= limit;
    }

    /**
     * Returns the number of stalled connections. A connection is stalled if the application has stopped reading its
     * received data, or the peer has stopped acknowledging its sent data.
     */
    public int stalledConnections() {
        return stalled.get();
    }

    /** Returns how many connections and UDP flows have been refused for lack of memory. */
    public long refusedConnections() {
        return refused.get();
    }

    /**
     * Sets the listener for each {@linkplain #refusedConnections refusal}, and replaces the previous one. It runs on the
     * refused thread, which may hold a stack's lock, so it must neither block nor throw.
     *
     * @since 0.7.0
     */
    public void onRefusal(Runnable listener) {
        onRefusal = Objects.requireNonNull(listener, "listener");
    }

    /**
     * Returns the number of times that received but unacknowledged data was discarded to free memory. The peer
     * retransmits such data.
     */
    public long prunedBuffers() {
        return pruned.get();
    }

    /** Returns the number of stalled connections that were {@linkplain TcpConnection#allowEviction evicted}. */
    public long evictedConnections() {
        return evicted.get();
    }

    // ------------------------------------------------------------------ admission

    /**
     * Reserves memory for a connection that is not yet registered with a {@link TcpStack}, such as a proxied connection
     * that is still being set up.
     *
     * @return false if the budget {@linkplain #isFull is exhausted}, which is counted as a refused connection
     */
    public boolean tryReserve(int bytes) {
        boolean isAdmitted = admitsConnection();
        if (isAdmitted) {
            basic.addAndGet(bytes);
        }
        return isAdmitted;
    }

    /**
     * Reserves memory for a UDP flow. UDP flows are rejected at a lower memory threshold than TCP connections, because
     * a single datagram with a spoofed source address can create a flow.
     *
     * @return false if too little memory is left, which is counted as a refused connection
     */
    public boolean tryReserveFlow(int bytes) {
        if (basic.get() >= limit / 2) {
            countRefused();
            return false;
        }
        return tryReserve(bytes);
    }

    /**
     * Releases reserved memory. Must be called exactly once per successful reservation, with the same number of bytes.
     */
    public void release(int bytes) {
        basic.addAndGet(-bytes);
    }

    /**
     * Returns whether there is enough memory for another connection. If not, the refused-connection counter is
     * incremented.
     */
    public boolean admitsConnection() {
        boolean isFull = isFull();
        if (isFull) {
            countRefused();
        }
        return !isFull;
    }

    private void countRefused() {
        refused.incrementAndGet();
        Runnable listener = onRefusal;
        if (listener != null) {
            listener.run();
        }
    }

    /**
     * Counts a connection that enters TIME-WAIT. Returns false if TIME-WAIT connections already use 1/16 of the memory
     * limit, a cap similar to {@code tcp_max_tw_buckets} on Linux.
     */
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
        return Math.clamp((limit - basicNow) / 2, 0, maxBulk);
    }

    boolean hasBasic(int more) {
        return used() + more <= limit;
    }

    boolean hasBulk(int more) {
        return bulk.get() + more <= bulkLimit(basic.get());
    }

    /**
     * Returns the current size limit for a single buffer, which is a power of two or 0. Under memory pressure, the
     * limit is 1/8 of the memory still available for large buffers. Busy connections thus converge on equal shares, and
     * some memory always remains for a new connection.
     *
     * @param held the buffer's current size, in bytes
     */
    int share(int held) {
        long bulkLimit = bulkLimit(basic.get());
        long share = isUnderPressure() ? (bulkLimit - bulk.get() + held) / 8 : bulkLimit / 4;
        return Integer.highestOneBit(Math.clamp(share, 0, Integer.MAX_VALUE));
    }

    /**
     * Adjusts the memory usage counters. Negative values release memory.
     *
     * @param basicBytes the change in basic memory, which is the minimum that each connection needs
     * @param bulkBytes the change in bulk memory, which consists of the larger buffers
     */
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
     * Returns whether so many connections are stalled that kernel socket buffers must be limited too. This applies to
     * the kernel buffers both on this host and at the peers.
     */
    boolean hasManyStalled() {
        return stalled.get() >= MANY_STALLED;
    }

    /** Returns whether few connections are stalled, and half of each kind of memory is free. */
    boolean hasHeadroom() {
        long basicNow = basic.get();
        return !hasManyStalled() && basicNow <= limit / 2 && bulk.get() <= bulkLimit(basicNow) / 2;
    }

    /** Returns whether stalled connections hold more than half of the memory for large buffers. */
    boolean isCrowded() {
        return stalledBulk.get() > bulkLimit(basic.get()) / 2;
    }

    void countStalled(int connections, int bulkBytes) {
        stalled.addAndGet(connections);
        stalledBulk.addAndGet(bulkBytes);
    }

    /**
     * Returns whether a stalled, evictable connection should be reset to free memory. This is always the case when the budget is
     * nearly exhausted. A connection that holds large buffers is also reset when stalled connections use more than 75%
     * of the large-buffer memory.
     */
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
