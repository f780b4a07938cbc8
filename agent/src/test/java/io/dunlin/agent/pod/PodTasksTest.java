package io.dunlin.agent.pod;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PodTasksTest {
    private final Supervisor supervisor = new Supervisor(System::nanoTime, (_, _) -> {}, this::newThread);
    private final Semaphore hook = new Semaphore(0);
    private final Semaphore probes = new Semaphore(0);
    private boolean isShortOfThreads;

    private Thread newThread(Runnable task) {
        return new Thread(task) {
            @Override
            public void start() {
                if (isShortOfThreads) {
                    throw new OutOfMemoryError("unable to create native thread: simulated by the test");
                }
                super.start();
            }
        };
    }

    private static void start(PodTasks tasks, Runnable task) throws InterruptedException {
        tasks.execute(task);
        tasks.startNext(0);
    }

    @Test
    void aLongHookDelaysNoProbe() throws InterruptedException {
        try (var tasks = new PodTasks(supervisor)) {
            start(tasks, hook::acquireUninterruptibly);
            start(tasks, probes::release);

            probes.acquire();
            hook.release();
        }
    }

    @Test
    void aProbeRunsAlthoughNoFurtherThreadCanStart() throws InterruptedException {
        try (var tasks = new PodTasks(supervisor)) {
            start(tasks, hook::acquireUninterruptibly);
            isShortOfThreads = true;

            assertThatThrownBy(() -> start(tasks, probes::release)).isInstanceOf(RejectedExecutionException.class);
            hook.release();

            probes.acquire();
        }
    }
}
