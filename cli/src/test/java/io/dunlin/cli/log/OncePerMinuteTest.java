package io.dunlin.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

class OncePerMinuteTest {
    private final Queue<Runnable> inAMinute = new ArrayDeque<>();
    private final List<String> logged = new ArrayList<>();
    private Instant now = Instant.parse("2026-01-31T12:00:00Z");

    private final Handler log = new OncePerMinute(
            new Handler() {
                @Override
                public void publish(LogRecord event) {
                    logged.add(event.getMessage());
                }

                @Override
                public void flush() {}

                @Override
                public void close() {}
            },
            inAMinute::add,
            () -> now);

    private void log(int second, String message) {
        now = now.plusSeconds(second);
        var event = new LogRecord(Level.WARNING, message);
        event.setInstant(now);
        log.publish(event);
    }

    @Test
    void logsEachCountEvenIfNothingElseIsLogged() {
        log(0, "a");
        log(1, "a");
        log(40, "b");
        log(1, "b");
        assertThat(logged).containsExactly("a", "b");

        now = now.plusSeconds(19); // a minute after the first repetition
        inAMinute.remove().run();
        assertThat(logged).containsExactly("a", "b", "a (1 more within a minute)");
        now = now.plusSeconds(60);
        inAMinute.remove().run();
        assertThat(logged).containsExactly("a", "b", "a (1 more within a minute)", "b (1 more within a minute)");
        assertThat(inAMinute).isEmpty();
    }
}
