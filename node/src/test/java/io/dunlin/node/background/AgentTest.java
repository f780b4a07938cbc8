package io.dunlin.node.background;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.ThreadShortage;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class AgentTest {
    private final ErrorLog errors = new ErrorLog("test");
    private final BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    private final Agent<String> agent =
            new Agent<>("agent", new ScheduledThreadPoolExecutor(1), handled::add, () -> {}, errors);

    @AfterEach
    void stop() {
        agent.stop();
    }

    @Test
    void aPeriodicTaskThatFailsIsCountedAndKeepsItsSchedule() throws InterruptedException {
        var runs = new Semaphore(0);
        agent.repeat(Duration.ofMillis(1), () -> {
            runs.release();
            throw new OutOfMemoryError("simulated");
        });
        runs.acquire(2);
        assertThat(errors.snapshot()).containsOnlyKeys("agent: java.lang.OutOfMemoryError: simulated");
    }

    @Test
    void messagesAreReadAgainAfterAReadCouldNotStart() throws InterruptedException {
        try (var shortage = new ThreadShortage()) {
            shortage.begin();
            assertThatThrownBy(() -> agent.submit("first")).isInstanceOf(OutOfMemoryError.class);
        }
        agent.submit("second");
        assertThat(handled.take()).isEqualTo("first");
        assertThat(handled.take()).isEqualTo("second");
    }
}
