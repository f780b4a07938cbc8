package io.dunlin.common.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class RetryingLockTest {
    private static final int CARRIERS = Runtime.getRuntime().availableProcessors();

    private final RetryingLock lock = new RetryingLock();
    private volatile boolean isComputing = true;

    @Test
    void aPlatformThreadOvertakesAVirtualOneWithoutACarrierAndKeepsItsInterrupt() throws InterruptedException {
        var worker = new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            passLock();
            return Thread.interrupted();
        });
        try {
            lock.lock();
            try {
                awaitParked(Thread.startVirtualThread(this::passLock));
                occupyCarriers();
                awaitParked(Thread.ofPlatform().start(worker));
            } finally {
                lock.unlock();
            }
            assertThat(worker).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
        } finally {
            isComputing = false;
        }
    }

    private void passLock() {
        lock.lock();
        try {
            assertThat(lock.getHoldCount()).isOne();
        } finally {
            lock.unlock();
        }
    }

    private void awaitParked(Thread thread) {
        while (!lock.hasQueuedThread(thread) || thread.getState() == Thread.State.RUNNABLE) {
            Thread.onSpinWait();
        }
    }

    private void occupyCarriers() throws InterruptedException {
        var running = new CountDownLatch(CARRIERS);
        for (int i = 0; i < CARRIERS; i++) {
            Thread.startVirtualThread(() -> {
                running.countDown();
                while (isComputing) {
                    Thread.onSpinWait();
                }
            });
        }
        running.await();
    }
}
