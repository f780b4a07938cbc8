package io.dunlin.swarm.assembly;

import io.dunlin.common.threads.BlockingThreads;
import java.io.Closeable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Delivers log lines to an application's listener in order, on a separate thread. The network reconciler logs while it
 * holds its lock, so calling the listener directly would deadlock with an application that holds the listener's lock
 * while it joins a network. Thread-safe.
 */
final class QueuedLog implements Consumer<String>, Closeable {
    /** The maximum number of undelivered lines. Further lines are delivered on the calling thread. */
    private static final int CAPACITY = 10_000;

    /** How long an idle thread is kept, and how long {@link #close} waits for a blocked listener. */
    private static final int TIMEOUT_SECONDS = 1;

    private final Consumer<String> listener;
    private final ThreadPoolExecutor executor = new ThreadPoolExecutor(
            0,
            1,
            TIMEOUT_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(CAPACITY),
            BlockingThreads.builder().name("dunlin-swarm-log").factory(),
            (delivery, _) -> delivery.run());

    QueuedLog(Consumer<String> listener) {
        this.listener = listener;
    }

    @Override
    public void accept(String line) {
        executor.execute(() -> listener.accept(line));
    }

    /** Waits briefly for the queued lines to be delivered. Later lines are delivered on the calling thread. */
    @Override
    public void close() {
        executor.shutdown();
        try {
            var _ = executor.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
