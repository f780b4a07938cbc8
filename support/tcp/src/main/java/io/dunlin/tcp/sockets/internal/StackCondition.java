package io.dunlin.tcp.sockets.internal;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A condition of a socket stack's lock. One of the waiting threads may {@linkplain CallerRuns#receiveUntil receive} the
 * packets for which it waits. Callers hold the lock.
 */
public final class StackCondition implements BooleanSupplier {
    private final ReentrantLock mutex;
    private final Condition condition;
    private final Supplier<CallerRuns> callerRuns;

    private @Nullable Thread receiver;
    private volatile boolean isReceiverSignaled;

    StackCondition(ReentrantLock mutex, Supplier<CallerRuns> callerRuns) {
        this.mutex = mutex;
        this.condition = mutex.newCondition();
        this.callerRuns = callerRuns;
    }

    public void signalAll() {
        condition.signalAll();
        if (receiver != null) {
            isReceiverSignaled = true;
            callerRuns.get().wake(receiver);
        }
    }

    /**
     * Releases the lock, waits for a signal, and acquires the lock again. May return early.
     *
     * @param nanos the maximum time to wait, or {@link Deadline#UNLIMITED}
     * @return the remaining time
     */
    @SuppressWarnings("WaitNotInLoop") // The callers check their condition in a loop.
    long await(long nanos) throws InterruptedException {
        long remaining = nanos;
        if (receiver == null && mutex.getHoldCount() == 1 && callerRuns.get().mayReceive()) {
            remaining = receive(nanos);
            if (isReceiverSignaled) {
                return remaining;
            }
        }
        if (remaining != Deadline.UNLIMITED) {
            return condition.awaitNanos(remaining);
        }
        condition.await();
        return remaining;
    }

    private long receive(long nanos) {
        receiver = Thread.currentThread();
        isReceiverSignaled = false;
        mutex.unlock();
        try {
            // Only platform threads receive, and an interrupt never ends their wait for a socket.
            return callerRuns.get().receiveUntil(this, nanos, false);
        } finally {
            mutex.lock();
            receiver = null;
        }
    }

    /** Returns whether the receiving thread has been signaled. Needs no lock. */
    @Override
    public boolean getAsBoolean() {
        return isReceiverSignaled;
    }
}
