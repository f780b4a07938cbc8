package io.dunlin.node.background;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A background thread that processes messages and scheduled tasks serially. Tasks may block, for example on disk I/O or
 * while waiting for the data-path workers. Failures are logged, and the agent keeps running.
 *
 * @param <M> the message type
 */
public final class Agent<M> {
    /**
     * The capacity of the inbox. Further messages are dropped as if lost in transit, and their senders retransmit them.
     */
    public static final int INBOX_CAPACITY = 4096;

    private final String name;
    private final ScheduledThreadPoolExecutor thread;
    private final Consumer<M> handler;
    private final Runnable afterBatch;
    private final ErrorLog errors;
    private final Queue<M> inbox = new ArrayBlockingQueue<>(INBOX_CAPACITY);
    private final AtomicBoolean isReading = new AtomicBoolean();
    private @Nullable PacedTask paced; // confined to the agent's thread

    /**
     * Creates an agent.
     *
     * @param name the agent's name in the error log
     * @param thread a dedicated executor; see {@link io.dunlin.common.threads.Supervisor#timer}
     * @param handler processes one message
     * @param afterBatch runs after each task and after each batch of messages, so that a whole batch can be persisted
     *     with one disk write
     */
    public Agent(
            String name,
            ScheduledThreadPoolExecutor thread,
            Consumer<M> handler,
            Runnable afterBatch,
            ErrorLog errors) {
        this.name = name;
        this.thread = thread;
        this.handler = handler;
        this.afterBatch = afterBatch;
        this.errors = errors;
    }

    /** Queues a message. Thread-safe. */
    public void submit(M message) {
        if (inbox.offer(message) && isReading.compareAndSet(false, true)) {
            try {
                execute(this::read);
            } catch (Error e) {
                isReading.set(false); // Otherwise no later message would start a read either.
                throw e;
            }
        }
    }

    private void read() {
        isReading.set(false);
        for (M message = inbox.poll(); message != null; message = inbox.poll()) {
            handler.accept(message);
        }
    }

    /** Queues a task. Does nothing once the agent has stopped. Thread-safe. */
    public void execute(Runnable task) {
        try {
            thread.execute(() -> runGuarded(task));
        } catch (RejectedExecutionException e) {
            // the agent has stopped; the task can be discarded, because no caller waits for it
        }
    }

    /** Queues a task to run once after a delay. Does nothing once the agent has stopped. Thread-safe. */
    @SuppressWarnings("FutureReturnValueIgnored") // the task is cancelled when the executor stops
    public void schedule(Duration delay, Runnable task) {
        try {
            thread.schedule(() -> runGuarded(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // the agent has stopped; the task can be discarded, because no caller waits for it
        }
    }

    /** Runs a task immediately, and then periodically with a fixed delay between runs. */
    @SuppressWarnings("FutureReturnValueIgnored") // the task is cancelled when the executor stops
    public void repeat(Duration delay, Runnable task) {
        thread.scheduleWithFixedDelay(() -> runGuarded(task), 0, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Runs a task immediately, and then periodically with a delay that depends on the agent's state, so that an idle
     * agent wakes rarely. An agent has at most one such task.
     *
     * @param delay called on the agent's thread after every task and batch of messages. A shorter delay takes effect at
     *     once, and a longer one after the next run
     */
    public void repeat(Supplier<Duration> delay, Runnable task) {
        execute(() -> {
            paced = new PacedTask(thread, delay, task, this::runGuarded);
            paced.run();
        });
    }

    private void runGuarded(Runnable task) {
        try {
            try {
                task.run();
                afterBatch.run();
            } finally {
                if (paced != null) {
                    paced.adjust();
                }
            }
        } catch (RuntimeException | Error e) {
            // The executor would cancel a periodic task, and hide the failure in its future.
            errors.record(name, e);
        }
    }

    public boolean isStopped() {
        return thread.isShutdown();
    }

    /** Shuts the agent down gracefully, waiting up to the given timeout for queued tasks to finish. */
    public void finish(Duration timeout) {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            thread.shutdownNow();
        }
    }

    /**
     * Interrupts the agent and waits indefinitely for its thread to exit, so that the caller can then safely wipe the
     * data that the thread used.
     */
    public void stop() {
        thread.shutdownNow();
        boolean isInterrupted = false;
        while (!thread.isTerminated()) {
            try {
                thread.awaitTermination(1, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                isInterrupted = true; // the interrupt status is restored after the thread has exited
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
