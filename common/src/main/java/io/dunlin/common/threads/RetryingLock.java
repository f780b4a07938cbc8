package io.dunlin.common.threads;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock for which a platform thread never waits long while it is free. A {@link ReentrantLock} wakes only the first
 * thread of its queue, which may be a virtual thread without a carrier. A platform thread therefore leaves the queue
 * regularly, and tries again. Virtual threads queue as usual.
 */
@SuppressWarnings("serial") // It is never serialized.
public final class RetryingLock extends ReentrantLock {
    private static final long RETRY_MILLIS = 5;

    /** A few microseconds. The lock is usually held for less, and parking would cost more. */
    private static final int SPINS = 200;

    @Override
    public void lock() {
        if (Thread.currentThread().isVirtual()) {
            super.lock();
            return;
        }
        boolean isInterrupted = false;
        boolean isLocked = tryLock();
        for (int i = 0; i < SPINS && !isLocked; i++) {
            Thread.onSpinWait();
            isLocked = !isLocked() && tryLock();
        }
        while (!isLocked) {
            try {
                isLocked = tryLock(RETRY_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
