package io.dunlin.node.background;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses delays of hours, so that the executor never runs the task by itself. */
class PacedTaskTest {
    private final ScheduledThreadPoolExecutor thread = Supervisor.standalone().timer("paced");
    private Duration delay = Duration.ofHours(5);
    private final PacedTask task = new PacedTask(thread, () -> delay, () -> {}, Runnable::run);

    private List<Long> scheduledHours() {
        return thread.getQueue().stream()
                .map(each -> Math.ceilDiv(((Delayed) each).getDelay(TimeUnit.MINUTES), 60))
                .toList();
    }

    @AfterEach
    void stop() {
        thread.shutdownNow();
    }

    @Test
    void aShorterDelayTakesEffectAtOnceAndALongerOneAfterTheNextRun() {
        task.run();
        task.adjust();
        assertThat(scheduledHours()).containsExactly(5L);

        delay = Duration.ofHours(1);
        task.adjust();
        assertThat(scheduledHours()).containsExactly(1L);

        delay = Duration.ofHours(5);
        task.adjust();
        assertThat(scheduledHours()).containsExactly(1L);

        task.run();
        task.adjust();
        assertThat(scheduledHours()).containsExactly(5L);
    }

    @Test
    void aStoppedAgentSchedulesNothing() {
        thread.shutdown();
        task.run();
        task.adjust();
        assertThat(scheduledHours()).isEmpty();
    }
}
