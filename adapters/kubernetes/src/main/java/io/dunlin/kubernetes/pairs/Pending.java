package io.dunlin.kubernetes.pairs;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An answer of a peer, with a deadline. Thread-safe.
 */
final class Pending {
    // A latch loses its timeout if the heap is full.
    private final Lock lock = new ReentrantLock();
    private final Condition completed = lock.newCondition();
    private final long deadline;
    private volatile boolean isComplete;

    Pending(Duration patience) {
        this.deadline = System.nanoTime() + patience.toNanos();
    }

    void complete() {
        lock.lock();
        try {
            isComplete = true;
            completed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    boolean isComplete() {
        return isComplete;
    }

    /** Returns whether the answer has come in time. An interrupt stays set, but does not end the wait. */
    boolean await() {
        boolean isInterrupted = false;
        lock.lock();
        try {
            while (!isComplete && deadline - System.nanoTime() > 0) {
                try {
                    var _ = completed.awaitNanos(deadline - System.nanoTime());
                } catch (InterruptedException _) {
                    isInterrupted = true;
                }
            }
            return isComplete;
        } finally {
            lock.unlock();
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
