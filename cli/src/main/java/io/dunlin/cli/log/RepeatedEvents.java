package io.dunlin.cli.log;

import io.dunlin.common.log.Repeats;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/**
 * Deduplicates log events over a one-minute window. Repeats are counted and summarized when the window ends. Not
 * thread-safe.
 */
final class RepeatedEvents {
    static final Duration WINDOW = Duration.ofMinutes(1);

    /**
     * The maximum number of distinct log events tracked. The limit bounds memory, because remote peers can influence
     * what is logged. Events beyond the limit are not deduplicated.
     */
    private static final int MAX_TRACKED = 512;

    private final Repeats<Line> recent = new Repeats<>(MAX_TRACKED);

    private record Line(Level level, String message, Instant time) {}

    /** Returns whether the event is a repeat and should be suppressed. Call {@link #due} first. */
    boolean isRepeated(LogRecord event) {
        if (event.getLevel().intValue() < Level.INFO.intValue()) {
            return false; // debug and trace output is never suppressed
        }
        var line = new Line(event.getLevel(), String.valueOf(event.getMessage()), event.getInstant());
        // The same message with a different exception is a different event.
        String key = line.level() + " " + line.message() + "\n" + event.getThrown();
        return recent.hasRoomFor(key) && !recent.add(key, line);
    }

    boolean hasCounts() {
        return recent.events().stream().anyMatch(event -> event.count() > 1);
    }

    /**
     * Expires the log events that were first seen at least a minute ago. Returns a summary record for each expired
     * event that had repeats.
     */
    List<LogRecord> due(Instant now) {
        return expire(now.minus(WINDOW), now);
    }

    /** Expires all events and returns their summaries. Called at shutdown. */
    List<LogRecord> drain(Instant now) {
        return expire(Instant.MAX, now);
    }

    private List<LogRecord> expire(Instant until, Instant now) {
        var counts = new ArrayList<LogRecord>();
        for (Repeats.Event<Line> event :
                recent.remove(MAX_TRACKED, each -> isOver(each.first().time(), until, now))) {
            if (event.count() > 1) {
                Line line = event.first();
                var count = new LogRecord(
                        line.level(), line.message() + " (" + (event.count() - 1) + " more within a minute)");
                count.setInstant(now);
                counts.add(count);
            }
        }
        return counts;
    }

    private static boolean isOver(Instant first, Instant until, Instant now) {
        boolean wasClockSetBack = first.isAfter(now.plus(WINDOW));
        return !first.isAfter(until) || wasClockSetBack;
    }
}
