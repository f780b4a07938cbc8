package io.dunlin.overlay.pairs;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * An answer that connections wait for. They share one deadline, so a peer that has stopped delays only the first few.
 * Thread-safe.
 */
final class Pending {
    private final CountDownLatch done = new CountDownLatch(1);
    private final long deadline;

    Pending(Duration patience) {
        this.deadline = System.nanoTime() + patience.toNanos();
    }

    void complete() {
        done.countDown();
    }

    /**
     * Returns whether the answer has come in time. An interrupt stays set but does not end the wait, because the
     * connection would then go without encryption.
     */
    boolean await() {
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return done.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException _) {
                    isInterrupted = true;
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
