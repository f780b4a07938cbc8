package io.dunlin.agent.pod;

import io.dunlin.agent.log.Console;
import io.dunlin.common.threads.Supervisor;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a pod's short blocking tasks, such as its probes. Thread-safe.
 *
 * <p>The pod's own thread starts their threads, so that these inherit nothing from the program's. The first of them stays,
 * so that the kubelet's probes still pass when the process can start no more.
 */
final class PodTasks implements Executor, AutoCloseable {
    private static final String THREAD_NAME = "dunlin-probe";

    /** Far more than the {@link ProbeRelay} keeps, which also closes the client of a task that is dropped. */
    private static final int CAPACITY = 8 * ProbeRelay.MAX_CLIENTS;

    private final Supervisor supervisor;
    private final BlockingQueue<Runnable> queue = new ArrayBlockingQueue<>(CAPACITY);
    private final ScheduledThreadPoolExecutor lasting;
    private final AtomicInteger onLasting = new AtomicInteger();

    PodTasks(Supervisor supervisor) {
        this.supervisor = supervisor;
        this.lasting = supervisor.timer(THREAD_NAME);
    }

    /** Queues a task without blocking. A full queue drops it. */
    @Override
    public void execute(Runnable task) {
        var _ = queue.offer(task);
    }

    /** Starts the next task, if one arrives in time. Only the pod's thread calls this. */
    void startNext(long timeoutNanos) throws InterruptedException {
        Runnable task = queue.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        if (task == null) {
            return;
        }
        if (onLasting.get() == 0) {
            runOnLasting(task);
            return;
        }
        try {
            supervisor.spawn(THREAD_NAME, task);
        } catch (RejectedExecutionException e) {
            if (onLasting.get() < CAPACITY) {
                runOnLasting(task);
            }
            throw e;
        }
    }

    private void runOnLasting(Runnable task) {
        lasting.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                Console.warn("a probe has failed: " + e); // The executor would hide this in a future.
            } finally {
                onLasting.decrementAndGet();
            }
        });
        onLasting.incrementAndGet();
    }

    @Override
    public void close() {
        lasting.shutdownNow();
    }
}
