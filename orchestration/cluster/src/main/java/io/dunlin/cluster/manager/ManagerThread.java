package io.dunlin.cluster.manager;

import io.dunlin.common.threads.Supervisor;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.lifecycle.RaftNodeLifecycleAware;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The single-threaded executor that owns a manager's state. It shuts down when the manager's Raft node terminates.
 *
 * <p>The node's supervisor replaces the thread only between two tasks, and never repeats one. After a failure within a task,
 * Raft's own supervisor discards the member and loads it again from its files (docs/adr/0037).
 */
final class ManagerThread implements RaftNodeExecutor, RaftNodeLifecycleAware {
    private static final long MEMORY_PAUSE_NANOS = 100_000_000;

    private final ScheduledExecutorService thread;
    private final int speed;
    private volatile Runnable afterTask = () -> {};

    /** @param speed the number of seconds that the manager's clock advances per real second */
    ManagerThread(ScheduledExecutorService thread, int speed) {
        this.speed = speed;
        this.thread = thread;
    }

    /** Sets an action that runs on this thread after every task. */
    void afterEachTask(Runnable action) {
        afterTask = action;
    }

    private void run(Runnable task) {
        try {
            task.run();
        } finally {
            afterTask.run();
        }
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(() -> run(task));
    }

    @Override
    public void submit(Runnable task) {
        execute(task);
    }

    /** Waits while the heap is full, because Raft's periodic tasks schedule themselves, and would end for good. */
    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        while (true) {
            try {
                var _ = thread.schedule(() -> run(task), unit.toNanos(delay) / speed, TimeUnit.NANOSECONDS);
                return;
            } catch (RejectedExecutionException e) {
                return; // The manager is shutting down, so the task is not needed.
            } catch (OutOfMemoryError | InternalError e) {
                if (!Supervisor.isOutOfMemory(e)) {
                    throw e;
                }
                if (thread.isShutdown()) {
                    return;
                }
                LockSupport.parkNanos(MEMORY_PAUSE_NANOS);
            }
        }
    }

    @Override
    public void onRaftNodeTerminate() {
        thread.shutdown();
    }
}
