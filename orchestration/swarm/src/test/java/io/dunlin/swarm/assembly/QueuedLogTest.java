package io.dunlin.swarm.assembly;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueuedLogTest {
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @Test
    void aBlockedListenerDoesNotBlockTheCallerAndReceivesTheLinesInOrder() {
        var permits = new Semaphore(0);
        try (var log = new QueuedLog(line -> {
            permits.acquireUninterruptibly();
            lines.add(line);
        })) {
            log.accept("first");
            log.accept("second");
            assertThat(lines).isEmpty();

            permits.release(2);
            await(() -> lines.size() == 2);
            assertThat(lines).containsExactly("first", "second");
        }
    }

    @Test
    void aLineAfterCloseIsNotLost() {
        var log = new QueuedLog(lines::add);
        log.close();
        log.accept("late");
        assertThat(lines).containsExactly("late");
    }
}
