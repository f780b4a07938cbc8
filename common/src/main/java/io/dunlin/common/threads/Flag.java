package io.dunlin.common.threads;

import java.util.concurrent.TimeUnit;

/**
 * A flag for which a {@link Loop} can wait with a timeout. Thread-safe, and allocation-free.
 *
 * <p>It replaces {@code CountDownLatch} and {@code Semaphore}. If the heap is full when their wait begins, they ignore
 * the timeout and interrupts from then on ({@code AbstractQueuedSynchronizer.acquireOnOOME}), so the loop would hang.
 */
public final class Flag {
    /** A timeout that never expires. */
    public static final long FOREVER = Long.MAX_VALUE;

    private volatile boolean isSet;

    public synchronized void set() {
        isSet = true;
        notifyAll();
    }

    public boolean isSet() {
        return isSet;
    }

    /** Waits until the flag is set, or the time has passed. Returns whether it is set. */
    public synchronized boolean await(long nanos) throws InterruptedException {
        long start = System.nanoTime();
        for (long left = nanos; !isSet && left > 0; left = nanos - (System.nanoTime() - start)) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return isSet;
    }

    /** Waits like {@link #await}, and then clears the flag. */
    public synchronized void awaitAndClear(long nanos) throws InterruptedException {
        var _ = await(nanos);
        isSet = false;
    }
}
