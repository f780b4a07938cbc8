package io.dunlin.cluster.manager;

import io.microraft.executor.RaftNodeExecutor;
import io.microraft.lifecycle.RaftNodeLifecycleAware;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The single-threaded executor that owns a manager's state. It shuts down when the manager's Raft node terminates. */
final class ManagerThread implements RaftNodeExecutor, RaftNodeLifecycleAware {
    private final ScheduledExecutorService thread;
    private final int speed;
    private volatile Runnable afterTask = () -> {};

    /**
     * Creates the thread.
     *
     * @param speed the number of seconds that the manager's clock advances per real second
     */
    ManagerThread(String name, int speed) {
        this.speed = speed;
        this.thread = Executors.newSingleThreadScheduledExecutor(task ->
                Thread.ofPlatform().name("dunlin-manager-" + name).daemon().unstarted(task));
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

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        try {
            var _ = thread.schedule(() -> run(task), unit.toNanos(delay) / speed, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The manager is shutting down, so the task is not needed.
        }
    }

    @Override
    public void onRaftNodeTerminate() {
        thread.shutdown();
    }
}
