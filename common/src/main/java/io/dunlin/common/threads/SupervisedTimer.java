package io.dunlin.common.threads;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * An executor whose thread is a {@link Loop}. The JDK tries only once to replace a worker that has failed, which does not
 * work while the heap is full, and periodic tasks then stop until another task is submitted. Here, the failed thread stays
 * until it has a successor. As in any such executor, the failure of a task goes to its future.
 *
 * <p>The thread starts with the first task. If it cannot, the tasks wait instead of failing their callers. That is a fault,
 * and the supervisor's other threads keep trying to start it.
 */
final class SupervisedTimer extends ScheduledThreadPoolExecutor {
    private final Supervisor supervisor;
    private final String name;
    private final Object startLock = new Object();
    private volatile boolean hasStarted;
    private volatile @Nullable Loop current;

    // Guarded by startLock.
    private @Nullable Throwable refusal;
    private int refusals;
    private long refusedAt;

    SupervisedTimer(Supervisor supervisor, String name) {
        super(1);
        this.supervisor = supervisor;
        this.name = name;
        // Without a thread from its factory, the executor leaves the task in its queue.
        setThreadFactory(worker -> hasStarted || Thread.holdsLock(startLock) ? new Shift(worker).loop.thread() : null);
        setRemoveOnCancelPolicy(true);
    }

    @Override
    protected <V> RunnableScheduledFuture<V> decorateTask(Runnable runnable, RunnableScheduledFuture<V> task) {
        tryToStart();
        return task;
    }

    @Override
    protected <V> RunnableScheduledFuture<V> decorateTask(Callable<V> callable, RunnableScheduledFuture<V> task) {
        tryToStart();
        return task;
    }

    /** Starts the first thread, unless that has just failed. The JVM prints a warning for each failure. */
    void tryToStart() {
        if (hasStarted) {
            return;
        }
        synchronized (startLock) {
            if (hasStarted || (refusal != null && supervisor.now() - refusedAt < FailureSeries.MAX_PAUSE_NANOS)) {
                return;
            }
            try {
                var _ = prestartCoreThread();
                hasStarted = true;
                refusal = null;
            } catch (OutOfMemoryError e) {
                refusal = e;
                refusals++;
                refusedAt = supervisor.now();
                supervisor.defer(this);
                var _ = supervisor.tryToLog(name, e);
            }
        }
    }

    boolean hasStarted() {
        return hasStarted;
    }

    Optional<Supervisor.Fault> fault() {
        synchronized (startLock) {
            return refusal != null && refusals > 1
                    ? Optional.of(new Supervisor.Fault(name, refusal, refusals, false))
                    : Optional.empty();
        }
    }

    /** The work of one thread. */
    private final class Shift {
        private final Loop loop;
        private @Nullable Runnable worker;

        Shift(Runnable worker) {
            this.worker = worker;
            this.loop = supervisor.loop(name, Loop.OnFailure.RESTART, this::step);
            var _ = loop.wakeWith(() -> execute(() -> {}));
        }

        private boolean step() {
            Runnable first = worker;
            if (first == null) {
                var _ = prestartCoreThread();
            } else {
                supervisor.add(loop); // The executor has started the thread, instead of Loop.start().
                current = loop;
                worker = null;
                first.run();
            }
            return false;
        }
    }

    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable failure) {
        supervisor.startDeferredTimers();
        Loop loop = current;
        if (loop != null) {
            loop.throwIfInjected();
        }
    }
}
