package io.dunlin.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

class RepeatedEventsTest {
    private static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");

    private final RepeatedEvents repeated = new RepeatedEvents();

    @Test
    void logsARepeatedEventOnceAMinute() {
        var said = new ArrayList<String>();
        for (int second = 0; second < 150; second++) {
            LogRecord event = event(Level.WARNING, "host2 does not answer", second);
            repeated.due(event.getInstant()).forEach(count -> said.add(second(count) + " " + count.getMessage()));
            if (!repeated.isRepeated(event)) {
                said.add(second + " " + event.getMessage());
            }
        }
        assertThat(said)
                .containsExactly(
                        "0 host2 does not answer",
                        "60 host2 does not answer (59 more within a minute)",
                        "60 host2 does not answer",
                        "120 host2 does not answer (59 more within a minute)",
                        "120 host2 does not answer");
        assertThat(messages(repeated.drain(NOON.plusSeconds(150))))
                .containsExactly("host2 does not answer (29 more within a minute)");
        assertThat(repeated.drain(NOON.plusSeconds(151))).isEmpty();
    }

    @Test
    void suppressesNoOtherEvent() {
        assertThat(repeated.isRepeated(event(Level.WARNING, "a", 0))).isFalse();
        assertThat(repeated.isRepeated(event(Level.WARNING, "b", 0))).isFalse();
        assertThat(repeated.isRepeated(event(Level.SEVERE, "a", 0))).isFalse();
        assertThat(repeated.isRepeated(event(Level.FINE, "c", 0))).isFalse();
        assertThat(repeated.isRepeated(event(Level.FINE, "c", 0))).isFalse();
        assertThat(repeated.due(NOON.plusSeconds(60))).isEmpty();
    }

    @Test
    void suppressesNoOtherFailure() {
        var events = new ArrayList<LogRecord>();
        for (String reason : List.of("no route", "no route", "no memory")) {
            LogRecord event = event(Level.WARNING, "a task failed", 0);
            event.setThrown(new IOException(reason));
            events.add(event);
        }
        assertThat(events.stream().map(repeated::isRepeated)).containsExactly(false, true, false);
    }

    @Test
    void isNotSilentForHoursAfterTheClockWasSetBack() {
        assertThat(repeated.isRepeated(event(Level.WARNING, "a", 7200))).isFalse();
        assertThat(repeated.due(NOON)).isEmpty();
        assertThat(repeated.isRepeated(event(Level.WARNING, "a", 0))).isFalse();
    }

    @Test
    void tracksABoundedNumberOfEvents() {
        for (int i = 0; i < 10_000; i++) {
            assertThat(repeated.isRepeated(event(Level.INFO, "event " + i, 0))).isFalse();
        }
        assertThat(repeated.isRepeated(event(Level.INFO, "event 9999", 0))).isFalse();
        assertThat(repeated.isRepeated(event(Level.INFO, "event 0", 0))).isTrue();
    }

    private static long second(LogRecord event) {
        return event.getInstant().getEpochSecond() - NOON.getEpochSecond();
    }

    private static List<String> messages(List<LogRecord> events) {
        return events.stream().map(LogRecord::getMessage).toList();
    }

    private static LogRecord event(Level level, String message, int second) {
        var event = new LogRecord(level, message);
        event.setInstant(NOON.plusSeconds(second));
        return event;
    }
}
