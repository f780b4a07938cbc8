package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for one connection's memory in the {@link BufferBudget}, and detects when the connection stalls.
 * <ol>
 *   <li>After every event, {@link #update} measures the connection's memory usage and charges the difference to the
 *       budget. Buffers do no accounting of their own, so charges cannot leak.
 *   <li>A send or receive buffer that holds data and has made no progress for 100 ms is considered stalled. Under
 *       memory pressure, {@link #check} prunes and shrinks that buffer.
 *   <li>If unreclaimable memory starves other connections, a connection that has been stalled for 10 s is reset, but
 *       only if it {@linkplain #allowEviction allows} that.
 * </ol>
 */
final class ConnectionMemory {
    /** The idle time after which a connection releases its empty buffers. */
    private static final long IDLE = TimeUnit.SECONDS.toNanos(1);

    private static final long IDLE_UNDER_PRESSURE = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * The heap memory used by a connection's objects and table entries, in bytes. {@code IdleConnectionTest} verifies
     * that this value is an upper bound.
     */
    static final int OBJECT_OVERHEAD = 1440;

    private static final long NEVER = Long.MAX_VALUE;

    /**
     * The time without progress after which a send or receive buffer is considered stalled. This is shorter than the
     * peer's minimum retransmission timeout, so the peer sees a zero window before it assumes packet loss.
     */
    private static final long STALL_TIMEOUT = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long CHECK_INTERVAL = TimeUnit.SECONDS.toNanos(1);

    /**
     * The timer granularity for periodic stall checks. Check times are rounded to this value, so that thousands of
     * stalled connections cause only a few timer wakeups per second.
     */
    private static final long CHECK_ALIGNMENT = CHECK_INTERVAL / 8;

    /**
     * The stall timeout for out-of-order data. It is longer, because filling the gap may take a retransmission timeout.
     */
    private static final long GAP_STALL_TIMEOUT = TimeUnit.SECONDS.toNanos(1);

    private static final long EVICTABLE_AFTER = TimeUnit.SECONDS.toNanos(10);

    /**
     * The interval between zero-window ACKs, which are sent after unacknowledged data has been discarded from the
     * receive buffer. The peer then has data in flight beyond the closed window. Without these ACKs, it would abort the
     * connection after its maximum retransmission timeout.
     */
    private static final long ZERO_WINDOW_ACK_INTERVAL = TimeUnit.SECONDS.toNanos(30);

    private final BufferBudget budget;
    private final Sender sender;
    private final Receiver receiver;

    /** Called after an eviction, or null if the connection must never be evicted. */
    private @Nullable Runnable onEvicted;

    private int basic;
    private int bulk;
    private int applicationBytes;
    private boolean isTimeWaiting;

    private int readPosition;
    private int sendPosition;

    /**
     * The stall deadline for the receive buffer, or {@link #NEVER} while the buffer is empty. The buffer is considered
     * stalled if it makes no progress by this time. {@code sendStallsAt} is the equivalent for the send buffer.
     */
    private long readStallsAt = NEVER;

    private long sendStallsAt = NEVER;

    private long nextCheck;
    private long nextZeroWindowAck;
    private boolean isStalled;
    private int stalledBulk;

    /**
     * Whether a write was rejected for lack of memory while the send buffer was empty. In that case no ACK will arrive
     * to wake the blocked writer, so a timer must wake it.
     */
    private boolean isWriterStarved;

    ConnectionMemory(BufferBudget budget, Sender sender, Receiver receiver) {
        this.budget = budget;
        this.sender = sender;
        this.receiver = receiver;
    }

    /** Sets the additional heap memory, in bytes, that the application uses for this connection. */
    void setApplicationOverhead(int bytes) {
        applicationBytes = bytes;
    }

    void allowEviction(Runnable callback) {
        onEvicted = callback;
        receiver.allowance().setEvictable();
    }

    /** Reports that the connection was reset because {@link #check} demanded it. */
    void onEvicted() {
        budget.countEvicted();
        if (onEvicted != null) {
            onEvicted.run();
        }
    }

    /** Returns whether the connection holds buffers above the minimum size while the node is under memory pressure. */
    private boolean holdsBulkUnderPressure() {
        return bulk > 0 && budget.isUnderPressure();
    }

    /** Returns whether the connection may stay in TIME-WAIT without exceeding the limit on TIME-WAIT connections. */
    boolean admitsTimeWait() {
        isTimeWaiting = isTimeWaiting || budget.enterTimeWait();
        return isTimeWaiting;
    }

    /**
     * Charges the connection's current memory usage to the budget.
     *
     * @param isClosed whether the connection is closed. A closed connection still counts against the budget for as long
     *     as it has unread data
     */
    void update(boolean isClosed, long nowNanos) {
        ReceiveBuffer received = receiver.buffer();
        if (isClosed) {
            release(received);
        }
        if (sendPosition != sender.unacknowledged()) {
            SendAllowance.shrinkToShare(sender.buffer(), budget);
        }
        int receiving = received.capacity();
        int sending = sender.buffer().capacity();
        int tracking = scoreboard().memory();
        int total = OBJECT_OVERHEAD + applicationBytes + received.overhead() + receiving + sending + tracking;
        int newBulk = bulkPart(receiving) + bulkPart(sending) + bulkPart(tracking);
        int newBasic = isClosed && receiving == 0 ? 0 : total - newBulk;
        if (newBasic != basic || newBulk != bulk) {
            budget.charge(newBasic - basic, newBulk - bulk);
            basic = newBasic;
            bulk = newBulk;
        }
        watchProgress(received, isClosed, nowNanos);
    }

    private Scoreboard scoreboard() {
        return sender.recovery().scoreboard();
    }

    private void release(ReceiveBuffer received) {
        if (received.size() == 0) {
            received.truncate(0);
        }
        if (isTimeWaiting) {
            isTimeWaiting = false;
            budget.leaveTimeWait();
        }
        isWriterStarved = false;
    }

    private int bulkPart(int bytes) {
        return bytes > receiver.allowance().minLimit() ? bytes : 0;
    }

    private void watchProgress(ReceiveBuffer received, boolean isClosed, long nowNanos) {
        if (received.size() == 0
                && received.outOfOrder() == null
                && (isClosed || !receiver.allowance().isStarved())) {
            readStallsAt = NEVER;
        } else if (readStallsAt == NEVER || readPosition != receiver.position()) {
            readStallsAt = nowNanos + (received.size() == 0 ? GAP_STALL_TIMEOUT : STALL_TIMEOUT);
            readPosition = receiver.position();
        }
        if (sender.buffer().size() == 0) {
            sendStallsAt = NEVER;
        } else if (sendStallsAt == NEVER || sendPosition != sender.unacknowledged()) {
            sendStallsAt = nowNanos + STALL_TIMEOUT;
        }
        sendPosition = sender.unacknowledged();
        if (isStalled && nowNanos < stallsAt()) {
            setStalled(false);
            nextCheck = 0;
        } else if (isStalled && stalledBulk != bulk) {
            setStalled(true);
        }
    }

    private long stallsAt() {
        return Math.min(readStallsAt, sendStallsAt);
    }

    private void setStalled(boolean stalled) {
        int held = stalled ? bulk : 0;
        if (stalled != isStalled || held != stalledBulk) {
            budget.countStalled(Boolean.compare(stalled, isStalled), held - stalledBulk);
            isStalled = stalled;
            stalledBulk = held;
        }
    }

    /** Schedules a timer to wake a writer that is blocked for lack of memory. */
    void onWriterStarved(long nowNanos) {
        if (!isWriterStarved) {
            isWriterStarved = true;
            nextCheck = nowNanos + STALL_TIMEOUT;
        }
    }

    /** Returns whether a writer is blocked for lack of memory, and clears that flag. */
    boolean takeStarvedWriter() {
        boolean was = isWriterStarved;
        isWriterStarved = false;
        return was;
    }

    /** Returns the time at which {@link #check} is next due. */
    long due() {
        return isWriterStarved ? nextCheck : Math.max(stallsAt(), nextCheck);
    }

    /**
     * Reclaims as much memory as possible if the connection is stalled. Returns false if the connection must be reset
     * to free its remaining memory.
     */
    boolean check(long nowNanos) {
        if (nowNanos < stallsAt()) {
            return true;
        }
        nextCheck = nowNanos - nowNanos % CHECK_ALIGNMENT + CHECK_INTERVAL;
        receiver.commit(nowNanos); // The memory pressure may have ended.
        if (budget.isUnderPressure() || receiver.isDeferringAck()) {
            if (nowNanos >= readStallsAt) {
                receiver.prune(nowNanos);
            }
            sender.buffer().shrinkTo(0);
            releaseSendMemory();
        }
        receiver.retryAllocation();
        if ((receiver.isPruned() || receiver.allowance().isStarved()) && nowNanos >= nextZeroWindowAck) {
            nextZeroWindowAck = nowNanos + ZERO_WINDOW_ACK_INTERVAL;
            receiver.acks().sendNow();
        }
        update(false, nowNanos);
        setStalled(nowNanos >= stallsAt());
        return onEvicted == null || nowNanos - stallsAt() < EVICTABLE_AFTER || !budget.needsEviction(bulk > 0);
    }

    /** Returns when the empty buffers of an idle connection are released, given the arrival of its last segment. */
    long idleReleaseDue(long lastReceived) {
        boolean hasSpare = sender.buffer().isReleasable()
                || scoreboard().isReleasable()
                || receiver.buffer().isReleasable();
        return hasSpare ? lastReceived + (holdsBulkUnderPressure() ? IDLE_UNDER_PRESSURE : IDLE) : NEVER;
    }

    void releaseIdleBuffers() {
        releaseSendMemory();
        if (receiver.buffer().isReleasable()) {
            receiver.buffer().truncate(0);
        }
    }

    private void releaseSendMemory() {
        if (sender.buffer().isReleasable()) {
            sender.buffer().clear();
        }
        if (scoreboard().isReleasable()) {
            scoreboard().release();
        }
    }
}
