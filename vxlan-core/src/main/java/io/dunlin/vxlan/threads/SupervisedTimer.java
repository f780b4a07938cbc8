package io.dunlin.vxlan.threads;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * An executor whose thread is a {@link Loop}. The JDK tries only once to replace a worker that has failed, which does not
 * work while the heap is full, and periodic tasks then stop until another task is submitted. Here, the failed thread stays
 * until it has a successor. As in any such executor, the failure of a task goes to its future.
 */
final class SupervisedTimer extends ScheduledThreadPoolExecutor {
    private final Supervisor supervisor;
    private final String name;
    private volatile @Nullable Loop current;

    SupervisedTimer(Supervisor supervisor, String name) {
        super(1);
        this.supervisor = supervisor;
        this.name = name;
        setThreadFactory(worker -> new Shift(worker).loop.thread());
        setRemoveOnCancelPolicy(true);
    }

    /** The work of one thread. */
    private final class Shift {
        private final Loop loop;
        private @Nullable Runnable worker;

        Shift(Runnable worker) {
            this.worker = worker;
            this.loop = supervisor.platformLoop(name, Loop.OnFailure.RESTART, this::step);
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
        Loop loop = current;
        if (loop != null) {
            loop.throwIfInjected();
        }
    }
}
