package io.dunlin.node.background;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.Problem;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DeferredTimerTest {
    private final AtomicLong clock = new AtomicLong();
    private final Supervisor supervisor = new Supervisor(clock::get, (_, _) -> {});
    private final Supervisor included = new Supervisor(clock::get, (_, _) -> {});
    private final ScheduledThreadPoolExecutor running = supervisor.timer("running");
    private final ScheduledThreadPoolExecutor late = included.timer("late");

    @AfterEach
    void stop() {
        running.shutdownNow();
        late.shutdownNow();
    }

    /** Lets a second pass, and waits until the running timer has finished a task and what follows it. */
    private void tick() throws InterruptedException, ExecutionException {
        clock.addAndGet(Duration.ofSeconds(1).toNanos());
        running.execute(() -> {});
        running.submit(() -> {}).get();
    }

    @Test
    void aTimerWhoseThreadCannotStartIsAProblemAndRunsItsTasksLater() throws Exception {
        supervisor.include(included);
        var isShort = new AtomicBoolean(true);
        ThreadFactory threads = late.getThreadFactory();
        late.setThreadFactory(worker -> {
            Thread thread = threads.newThread(worker);
            if (thread != null && isShort.get()) {
                throw new OutOfMemoryError("unable to create native thread: simulated by the test");
            }
            return thread;
        });

        Future<String> task = late.submit(() -> "ran");
        tick();
        assertThat(Supervision.problems(supervisor))
                .extracting(Problem::subject)
                .containsExactly("thread late");

        isShort.set(false);
        tick();

        assertThat(task.get()).isEqualTo("ran");
        assertThat(Supervision.problems(supervisor)).isEmpty();
    }
}
