package io.dunlin.overlay.pairs;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An answer that connections wait for. They share one deadline, so a peer that has stopped delays only the first few.
 * Thread-safe.
 */
final class Pending {
    // A latch loses its timeout if the heap is full, and a monitor would pin the program's virtual threads on Java 21.
    private final Lock lock = new ReentrantLock();
    private final Condition completed = lock.newCondition();
    private final long deadline;
    private boolean isComplete;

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

    /**
     * Returns whether the answer has come in time. An interrupt stays set but does not end the wait, because the
     * connection would then go without encryption.
     */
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
