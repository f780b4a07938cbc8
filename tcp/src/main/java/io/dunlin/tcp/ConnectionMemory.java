package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/**
 * Accounts for one connection's memory in the {@link BufferBudget}, and detects when the connection stalls.
 * <ol>
 *   <li>After every event, {@link #update} measures what the connection holds and charges the difference. No buffer
 *       does its own bookkeeping, so none can leak.
 *   <li>A direction that holds data and has made no progress for 100 ms is stalled. Under pressure, {@link #check}
 *       prunes and shrinks its buffer.
 *   <li>If memory that cannot be reclaimed starves other connections, the connections that have been stalled for 10 s
 *       are reset.
 * </ol>
 */
final class ConnectionMemory {
    /** The heap taken by a connection's objects and table entries, in bytes. {@code IdleConnectionTest} checks that it is an upper bound. */
    static final int OBJECT_OVERHEAD = 1200;

    private static final long NEVER = Long.MAX_VALUE;

    /**
     * The time without progress after which a direction is stalled. It is shorter than the peer's minimum
     * retransmission timeout, so the peer learns of a closed window before it suspects a loss.
     */
    private static final long STALL_TIMEOUT = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long CHECK_INTERVAL = TimeUnit.SECONDS.toNanos(1);

    /**
     * The granularity of repeated checks, so that thousands of stalled connections wake their thread only a few times
     * per second.
     */
    private static final long CHECK_ALIGNMENT = CHECK_INTERVAL / 8;

    /**
     * The stall timeout for out-of-order data. It is longer, because filling the gap may take a retransmission timeout.
     */
    private static final long GAP_STALL_TIMEOUT = TimeUnit.SECONDS.toNanos(1);

    private static final long EVICTABLE_AFTER = TimeUnit.SECONDS.toNanos(10);

    /**
     * The interval between ACKs while the buffer is pruned. A peer with data beyond a closed window aborts the
     * connection if it receives nothing for its maximum retransmission timeout.
     */
    private static final long REMINDER_INTERVAL = TimeUnit.SECONDS.toNanos(30);

    private final BufferBudget budget;
    private final Sender sender;
    private final Receiver receiver;

    private int basic;
    private int bulk;
    private int ownerBytes;
    private boolean isTimeWaiting;

    private int readPosition;
    private int sendPosition;

    /**
     * The time at which each direction counts as stalled unless it makes progress, or {@link #NEVER} while it holds no
     * data.
     */
    private long readStallsAt = NEVER;

    private long sendStallsAt = NEVER;

    private long nextCheck;
    private long nextReminder;
    private boolean isStalled;
    private int stalledBulk;

    /** Whether a writer was refused although the send buffer is empty, so that no acknowledgment will wake it. */
    private boolean isWriterStarved;

    ConnectionMemory(BufferBudget budget, Sender sender, Receiver receiver) {
        this.budget = budget;
        this.sender = sender;
        this.receiver = receiver;
    }

    /** Sets the heap that the connection's owner holds for it, in bytes. */
    void ownerHolds(int bytes) {
        ownerBytes = bytes;
    }

    /** Returns whether the connection holds bulk memory while the budget is under pressure. */
    boolean isScarce() {
        return bulk > 0 && budget.isUnderPressure();
    }

    /** Returns whether the connection may stay in TIME-WAIT. */
    boolean admitsTimeWait() {
        isTimeWaiting = isTimeWaiting || budget.enterTimeWait();
        return isTimeWaiting;
    }

    /**
     * Charges the connection's current memory use to the budget.
     *
     * @param isClosed whether the connection is closed; it stays charged for as long as it has unread data
     */
    void update(boolean isClosed, long nowNanos) {
        ReceiveBuffer received = receiver.buffer();
        if (isClosed) {
            release(received);
        }
        int receiving = received.capacity();
        int sending = sender.buffer().capacity();
        int tracking = sender.scoreboardMemory();
        int total = OBJECT_OVERHEAD + ownerBytes + received.overhead() + receiving + sending + tracking;
        int newBulk = bulkPart(receiving) + bulkPart(sending) + bulkPart(tracking);
        int newBasic = isClosed && receiving == 0 ? 0 : total - newBulk;
        if (newBasic != basic || newBulk != bulk) {
            budget.charge(newBasic - basic, newBulk - bulk);
            basic = newBasic;
            bulk = newBulk;
        }
        watchProgress(received, nowNanos);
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
        return bytes > receiver.minLimit() ? bytes : 0;
    }

    private void watchProgress(ReceiveBuffer received, long nowNanos) {
        if (received.size() == 0 && received.gaps() == null) {
            readStallsAt = NEVER;
        } else if (readStallsAt == NEVER || readPosition != receiver.position()) {
            readStallsAt = nowNanos + (received.size() == 0 ? GAP_STALL_TIMEOUT : STALL_TIMEOUT);
            readPosition = receiver.position();
        }
        if (sender.buffer().size() == 0) {
            sendStallsAt = NEVER;
        } else if (sendStallsAt == NEVER || sendPosition != sender.unacknowledged()) {
            sendStallsAt = nowNanos + STALL_TIMEOUT;
            sendPosition = sender.unacknowledged();
        }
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

    /** Schedules a timer that prompts the writer to retry. */
    void writerStarves(long nowNanos) {
        if (!isWriterStarved) {
            isWriterStarved = true;
            nextCheck = nowNanos + STALL_TIMEOUT;
        }
    }

    /** Returns whether a writer is waiting for the budget, and clears that flag. */
    boolean takeStarvedWriter() {
        boolean was = isWriterStarved;
        isWriterStarved = false;
        return was;
    }

    /** Returns the time at which {@link #check} is next due. */
    long due() {
        return isWriterStarved ? nextCheck : Math.max(stallsAt(), nextCheck);
    }

    /** Reclaims what memory a stalled connection can spare. Returns false if it must be reset to free the rest. */
    boolean check(long nowNanos) {
        if (nowNanos < stallsAt()) {
            return true;
        }
        nextCheck = nowNanos - nowNanos % CHECK_ALIGNMENT + CHECK_INTERVAL;
        receiver.commit(nowNanos); // The memory pressure may have ended.
        if (budget.isUnderPressure() || receiver.isWithholding()) {
            if (nowNanos >= readStallsAt) {
                receiver.prune(nowNanos);
            }
            sender.trim();
        }
        if (receiver.isPruned() && nowNanos >= nextReminder) {
            nextReminder = nowNanos + REMINDER_INTERVAL;
            receiver.acknowledgeImmediately();
        }
        update(false, nowNanos);
        setStalled(nowNanos >= stallsAt());
        boolean isEvicted = nowNanos - stallsAt() >= EVICTABLE_AFTER && budget.needsEviction(bulk > 0);
        if (isEvicted) {
            budget.countEvicted();
        }
        return !isEvicted;
    }
}
