package io.dunlin.cli.log;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    /**
     * The deduplication key for a log event.
     *
     * @param failure the exception as a string; the same message with a different exception is a different event
     */
    private record EventKey(Level level, String message, String failure) {
        static EventKey of(LogRecord event) {
            return new EventKey(
                    event.getLevel(), String.valueOf(event.getMessage()), String.valueOf(event.getThrown()));
        }
    }

    private static final class Occurrences {
        private final Instant first;
        private int repeats;

        Occurrences(Instant first) {
            this.first = first;
        }
    }

    /** The recent events, in order of first occurrence. */
    private final Map<EventKey, Occurrences> recent = new LinkedHashMap<>();

    /** Returns whether the event is a repeat and should be suppressed. Call {@link #due} first. */
    boolean isRepeated(LogRecord event) {
        if (event.getLevel().intValue() < Level.INFO.intValue()) {
            return false; // debug and trace output is never suppressed
        }
        EventKey text = EventKey.of(event);
        Occurrences occurrences = recent.get(text);
        if (occurrences != null) {
            occurrences.repeats++;
        } else if (recent.size() < MAX_TRACKED) {
            recent.put(text, new Occurrences(event.getInstant()));
        }
        return occurrences != null;
    }

    boolean hasCounts() {
        return recent.values().stream().anyMatch(occurrences -> occurrences.repeats > 0);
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
        recent.entrySet().removeIf(entry -> {
            Occurrences occurrences = entry.getValue();
            boolean wasClockSetBack = occurrences.first.isAfter(now.plus(WINDOW));
            boolean isOver = !occurrences.first.isAfter(until) || wasClockSetBack;
            if (isOver && occurrences.repeats > 0) {
                counts.add(count(entry.getKey(), occurrences.repeats, now));
            }
            return isOver;
        });
        return counts;
    }

    private static LogRecord count(EventKey text, int repeats, Instant now) {
        var event = new LogRecord(text.level(), text.message() + " (" + repeats + " more within a minute)");
        event.setInstant(now);
        return event;
    }
}
