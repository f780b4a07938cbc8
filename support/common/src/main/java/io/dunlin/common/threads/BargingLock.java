package io.dunlin.common.threads;

import java.util.Date;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock for short critical sections that the data path shares with the application's threads.
 *
 * <p>A {@link ReentrantLock} wakes only the first thread of its queue. If that is a virtual thread and all carriers are
 * pinned, it never runs. The threads behind it then wait forever, although they include those that pin the carriers. In
 * this lock, a virtual thread never joins the queue, in {@link #lock} or after a condition's signal: it polls. Platform
 * threads use the lock as usual.
 */
@SuppressWarnings("serial") // It is never serialized.
public final class BargingLock extends ReentrantLock {
    /** Whether a virtual thread that blocks inside a monitor keeps its carrier, as it does before JEP 491. */
    public static final boolean MONITORS_PIN = Runtime.version().feature() < 24;

    private static final int SPINS = 200;
    private static final long MIN_PAUSE_NANOS = 10_000;
    private static final long MAX_PAUSE_NANOS = 1_000_000;

    BargingLock() {}

    /** Returns such a lock if this JDK pins virtual threads, and otherwise a {@link RetryingLock}. */
    public static ReentrantLock ifNeeded() {
        return MONITORS_PIN ? new BargingLock() : new RetryingLock();
    }

    @Override
    public void lock() {
        if (!Thread.currentThread().isVirtual()) {
            super.lock();
            return;
        }
        boolean isInterrupted = false;
        long pause = MIN_PAUSE_NANOS;
        for (int spins = 0; !tryLock(); ) {
            if (spins < SPINS) {
                spins++;
                Thread.onSpinWait();
            } else {
                isInterrupted |= Thread.interrupted(); // An interrupted thread would not park.
                LockSupport.parkNanos(this, pause);
                pause = Math.min(2 * pause, MAX_PAUSE_NANOS);
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a condition whose waits may end early, as {@link Condition} allows. */
    @Override
    public Condition newCondition() {
        return new BargingCondition(super.newCondition());
    }

    @SuppressWarnings("WaitNotInLoop") // The callers check their condition in a loop.
    private final class BargingCondition implements Condition {
        private static final long UNLIMITED = Long.MAX_VALUE;

        private final Condition platformThreads;

        /** The virtual threads that wait and have not been signaled. Guarded by the lock. */
        private final Set<Thread> virtualThreads = new LinkedHashSet<>();

        BargingCondition(Condition platformThreads) {
            this.platformThreads = platformThreads;
        }

        @Override
        public void await() throws InterruptedException {
            if (Thread.currentThread().isVirtual()) {
                park(UNLIMITED);
                throwIfInterrupted();
            } else {
                platformThreads.await();
            }
        }

        @Override
        public long awaitNanos(long nanos) throws InterruptedException {
            if (!Thread.currentThread().isVirtual()) {
                return platformThreads.awaitNanos(nanos);
            }
            long start = System.nanoTime();
            park(nanos);
            throwIfInterrupted();
            return Math.max(nanos, 0) - (System.nanoTime() - start);
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            return awaitNanos(unit.toNanos(time)) > 0;
        }

        @Override
        public void awaitUninterruptibly() {
            throw new UnsupportedOperationException("use await");
        }

        @Override
        public boolean awaitUntil(Date deadline) {
            throw new UnsupportedOperationException("use awaitNanos");
        }

        /** Wakes all waiters, because a single one might be a virtual thread that cannot run. */
        @Override
        public void signal() {
            signalAll();
        }

        @Override
        public void signalAll() {
            platformThreads.signalAll();
            if (!virtualThreads.isEmpty()) {
                virtualThreads.forEach(LockSupport::unpark);
                virtualThreads.clear();
            }
        }

        private void park(long nanos) {
            int holds = getHoldCount();
            if (holds == 0) {
                throw new IllegalMonitorStateException();
            }
            virtualThreads.add(Thread.currentThread());
            for (int i = 0; i < holds; i++) {
                unlock();
            }
            try {
                if (nanos == UNLIMITED) {
                    LockSupport.park(this);
                } else {
                    LockSupport.parkNanos(this, nanos);
                }
            } finally {
                for (int i = 0; i < holds; i++) {
                    lock();
                }
                virtualThreads.remove(Thread.currentThread());
            }
        }

        private static void throwIfInterrupted() throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }
}
