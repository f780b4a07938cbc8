package io.dunlin.tcp.sockets.internal;

import io.dunlin.common.threads.Loop;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;

/**
 * Fires a socket stack's TCP timers while no other thread uses the stack. The thread only acquires and releases the
 * {@link StackLock}, which runs the expired timers. It ends when the stack is detached from its device.
 */
final class TimerThread {
    private static final long MAX_SLEEP = TimeUnit.SECONDS.toNanos(10);

    /**
     * The timer thread's minimum sleep time, which is also the longest that this thread can delay a timer. While
     * traffic is flowing, expired timers are run by whichever thread acquires the lock, because waking the timer thread
     * costs more than processing a packet.
     */
    private static final long MIN_SLEEP = TimeUnit.MILLISECONDS.toNanos(4);

    private final SocketStack host;
    private final Lock mutex;
    private final Loop loop;

    /** The time at which the thread is scheduled to wake up. Guarded by the mutex. */
    private long wakeupTime;

    /** Creates the thread without starting it. The mutex is the one inside the stack's lock. */
    TimerThread(String name, SocketStack host, Lock mutex) {
        this.host = host;
        this.mutex = mutex;
        // The loop is only unparked, because an interrupt would close a channel to which a timer's callback writes.
        this.loop =
                host.supervisor().loop(name, Loop.OnFailure.RESTART, this::step).wakeWith(() -> {});
    }

    void start() {
        loop.start();
    }

    /**
     * Moves the planned wakeup forward if a TCP timer is due before it. Returns whether the caller, who holds the
     * stack's lock, must {@link #wake} the thread.
     */
    boolean advanceWakeup(long now) {
        long due = Math.max(host.tcp().due(), now + MIN_SLEEP);
        boolean isEarlier = due < wakeupTime;
        if (isEarlier) {
            wakeupTime = due;
        }
        return isEarlier;
    }

    void wake() {
        LockSupport.unpark(loop.thread());
    }

    private boolean step() {
        if (host.isDetached()) {
            return false;
        }
        LockSupport.parkNanos(scheduleSleep());
        host.lock();
        wakeupTime = 0;
        host.unlock();
        return true;
    }

    private long scheduleSleep() {
        mutex.lock();
        try {
            long now = host.now();
            wakeupTime = Math.clamp(host.tcp().due(), now + MIN_SLEEP, now + MAX_SLEEP);
            return wakeupTime - now;
        } finally {
            mutex.unlock();
        }
    }
}
