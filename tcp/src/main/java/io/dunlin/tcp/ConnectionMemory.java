package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/**
 * One connection's account with the {@link BufferBudget}, and the timer that notices when it stalls.
 *
 * <ol>
 *   <li>After every event, {@link #update} measures what the connection holds and charges the difference. No buffer does its own bookkeeping, so none can leak.
 *   <li>A direction that holds data and has not moved for 100 ms is stalled. Under pressure, {@link #check} prunes and shrinks its buffer.
 *   <li>If what cannot be given back starves the other connections, those that have been stalled for 10 s are reset.
 * </ol>
 */
final class ConnectionMemory {
    /** The heap taken by a connection's objects and table entries, in bytes. {@code IdleConnectionTest} checks that it is an upper bound. */
    static final int OBJECTS = 1200;

    private static final long NEVER = Long.MAX_VALUE;

    /** Shorter than the peer's minimum retransmission timeout, so the peer learns of a closed window before it suspects a loss. */
    private static final long STALL = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long CHECK_INTERVAL = TimeUnit.SECONDS.toNanos(1);

    /** Repeated checks are aligned to this, so that thousands of stalled connections wake their thread only a few times a second. */
    private static final long CHECK_ALIGNMENT = CHECK_INTERVAL / 8;

    /** Out-of-order data waits longer, because a retransmission timeout may have to pass before its gap is filled. */
    private static final long GAP_STALL = TimeUnit.SECONDS.toNanos(1);

    private static final long EVICTABLE_AFTER = TimeUnit.SECONDS.toNanos(10);

    /** A peer whose data lies beyond a closed window gives up if it hears nothing for as long as its longest retransmission timeout. */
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

    /** When each direction counts as stalled unless it moves; {@link #NEVER} while it holds no data. */
    private long readStallsAt = NEVER;

    private long sendStallsAt = NEVER;

    private long nextCheck;
    private long nextReminder;
    private boolean isStalled;
    private int stalledBulk;

    /** A writer found no room although the send buffer is empty, so no acknowledgment will wake it. */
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

    /** Whether the connection holds bulk memory while the budget is under pressure. */
    boolean isScarce() {
        return bulk > 0 && budget.isUnderPressure();
    }

    /** Returns whether the connection may stay in TIME-WAIT. */
    boolean admitsTimeWait() {
        isTimeWaiting = isTimeWaiting || budget.enterTimeWait();
        return isTimeWaiting;
    }

    /** @param isClosed whether the connection has ended; it stays charged for as long as it has unread data */
    void update(boolean isClosed, long nowNanos) {
        ReceiveBuffer received = receiver.buffer();
        if (isClosed) {
            release(received);
        }
        int receiving = received.capacity();
        int sending = sender.buffer().capacity();
        int tracking = sender.flightMemory();
        int total = OBJECTS + ownerBytes + received.overhead() + receiving + sending + tracking;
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
            readStallsAt = nowNanos + (received.size() == 0 ? GAP_STALL : STALL);
            readPosition = receiver.position();
        }
        if (sender.buffer().size() == 0) {
            sendStallsAt = NEVER;
        } else if (sendStallsAt == NEVER || sendPosition != sender.unacknowledged()) {
            sendStallsAt = nowNanos + STALL;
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

    private void setStalled(boolean isSo) {
        int held = isSo ? bulk : 0;
        if (isSo != isStalled || held != stalledBulk) {
            budget.countStalled(Boolean.compare(isSo, isStalled), held - stalledBulk);
            isStalled = isSo;
            stalledBulk = held;
        }
    }

    /** Has the timer tell the writer to try again. */
    void writerStarves(long nowNanos) {
        if (!isWriterStarved) {
            isWriterStarved = true;
            nextCheck = nowNanos + STALL;
        }
    }

    /** Returns whether a writer is waiting for the budget, once. */
    boolean takeStarvedWriter() {
        boolean was = isWriterStarved;
        isWriterStarved = false;
        return was;
    }

    /** When to call {@link #check}. */
    long due() {
        return isWriterStarved ? nextCheck : Math.max(stallsAt(), nextCheck);
    }

    /**
     * Takes back what a stalled connection can spare.
     *
     * @return false if the connection has to be reset to free the rest
     */
    boolean check(long nowNanos) {
        if (nowNanos < stallsAt()) {
            return true;
        }
        nextCheck = nowNanos - nowNanos % CHECK_ALIGNMENT + CHECK_INTERVAL;
        receiver.commit(nowNanos); // the pressure may be over
        if (budget.isUnderPressure() || receiver.isWithholding()) {
            if (nowNanos >= readStallsAt) {
                receiver.prune(nowNanos);
            }
            sender.trim();
        }
        if (receiver.isPruned() && nowNanos >= nextReminder) {
            nextReminder = nowNanos + REMINDER_INTERVAL;
            receiver.acknowledgeAtOnce();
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
