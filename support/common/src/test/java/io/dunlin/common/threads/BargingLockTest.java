package io.dunlin.common.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.shortages.Carriers;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Condition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BargingLockTest {
    private static final int THREADS = 4;
    private static final int ROUNDS = 500;

    private final BargingLock lock = new BargingLock();
    private final Condition changed = lock.newCondition();
    private int turn;

    @Test
    void virtualAndPlatformThreadsTakeTurnsWithoutLosingASignal() throws Exception {
        var tasks = new ArrayList<Future<Integer>>();
        for (int i = 0; i < THREADS; i++) {
            int own = i;
            tasks.add(start(i % 2 == 0 ? Thread.ofVirtual() : Thread.ofPlatform(), () -> takeTurns(own)));
        }
        for (Future<Integer> task : tasks) {
            assertThat(task.get()).as("the hold count after waiting").isEqualTo(2);
        }
        assertThat(turn).isEqualTo(THREADS * ROUNDS);
    }

    @Test
    void aVirtualThreadWaitsOutsideTheQueueAndKeepsItsInterrupt() throws Exception {
        Future<Boolean> waiter;
        lock.lock();
        try {
            waiter = Carriers.startWaiting(() -> {
                Thread.currentThread().interrupt();
                return locked(Thread::interrupted);
            });
            assertThat(lock.hasQueuedThreads()).isFalse();
        } finally {
            lock.unlock();
        }
        assertThat(waiter.get()).isTrue();
    }

    @Test
    void aVirtualThreadsWaitEndsWithItsTimeoutOrAnInterrupt() throws Exception {
        Callable<Integer> waits = () -> {
            for (long nanos = 1_000_000; nanos > 0; ) {
                nanos = changed.awaitNanos(nanos);
            }
            Thread.currentThread().interrupt();
            assertThatThrownBy(changed::await).isInstanceOf(InterruptedException.class);
            return lock.getHoldCount();
        };
        assertThat(start(Thread.ofVirtual(), () -> locked(waits)).get()).isEqualTo(1);
    }

    private int takeTurns(int own) throws Exception {
        return locked(() -> locked(() -> {
            for (int round = 0; round < ROUNDS; round++) {
                while (turn % THREADS != own) {
                    changed.await();
                }
                turn++;
                changed.signalAll();
            }
            return lock.getHoldCount();
        }));
    }

    private <T> T locked(Callable<T> call) throws Exception {
        lock.lock();
        try {
            return call.call();
        } finally {
            lock.unlock();
        }
    }

    private static <T> Future<T> start(Thread.Builder builder, Callable<T> call) {
        var task = new FutureTask<>(call);
        var _ = builder.start(task);
        return task;
    }
}
