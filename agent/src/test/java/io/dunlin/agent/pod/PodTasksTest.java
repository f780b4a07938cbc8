package io.dunlin.agent.pod;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.ThreadShortage;
import io.dunlin.vxlan.threads.Supervisor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PodTasksTest {
    private final Supervisor supervisor = new Supervisor(
            System::nanoTime, (_, _) -> {}, Thread.ofPlatform().daemon().factory());
    private final Semaphore hook = new Semaphore(0);
    private final Semaphore probes = new Semaphore(0);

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
        try (var shortage = new ThreadShortage();
                var tasks = new PodTasks(supervisor)) {
            start(tasks, hook::acquireUninterruptibly);
            shortage.begin();

            assertThatThrownBy(() -> start(tasks, probes::release)).isInstanceOf(RejectedExecutionException.class);
            hook.release();

            probes.acquire();
        }
    }
}
