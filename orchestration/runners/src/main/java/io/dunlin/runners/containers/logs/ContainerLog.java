package io.dunlin.runners.containers.logs;

import io.dunlin.runners.containers.engine.Frames;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * Reads the logs of a task's runs as one log, a page at a time. Memory use depends only on the size of a page.
 * <ol>
 *   <li>Find the start: the query's cursor, the beginning of the last lines, or the beginning of the first run.
 *   <li>Request the run's entries from shortly before that time. {@link PageWriter} drops those before the cursor.
 *   <li>Stop when the page is full. At the end of a run, continue with the next.
 * </ol>
 *
 * @param runs the log of each run, keyed by its number; not empty
 * @param resolution the unit to which the engine may truncate timestamps
 */
public record ContainerLog(NavigableMap<Integer, Source> runs, ChronoUnit resolution) {
    /** The largest number of lines to request from the end of a log. Podman holds them all in memory. */
    private static final int MAX_TAIL = 10_000;

    /** The number of entries to request beyond the estimate for the last lines. */
    private static final int TAIL_MARGIN = 16;

    /** One container's log in the Engine API. */
    @FunctionalInterface
    public interface Source {
        /** Opens the multiplexed log stream with the given query parameter, {@code tail=…} or {@code since=…}. */
        InputStream open(String parameter) throws IOException;
    }

    /** Returns the page that a query selects. */
    public LogPage read(LogQuery query) throws IOException {
        Instant since = query.since()
                .filter(Instant.EPOCH::isBefore)
                .map(time -> time.isAfter(LogEntry.LATEST) ? LogEntry.LATEST : time.truncatedTo(resolution))
                .orElse(Instant.EPOCH);
        PageWriter page = start(query, since);
        boolean isAtEnd = fill(page, since);
        LogCursor cursor = page.cursor().caughtUp();
        if (!isAtEnd) {
            Optional<Horizon> known = Horizon.of(query.cursor());
            Horizon horizon = known.isPresent() ? known.get() : findHorizon();
            if (!horizon.isBehind(cursor)) {
                return new LogPage(page.lines(), horizon.appendTo(cursor), true);
            }
        }
        return new LogPage(page.lines(), cursor.toString(), false);
    }

    /** Adds the entries of successive runs to the page. Returns false if some of them did not fit. */
    private boolean fill(PageWriter page, Instant since) throws IOException {
        while (true) {
            Source source = runs.get(page.cursor().run());
            if (source != null && !fill(page, source)) {
                return false;
            }
            Integer next = runs.higherKey(page.cursor().run());
            if (next == null) {
                return true;
            }
            if (!page.continueWith(LogCursor.at(next, since))) {
                return false;
            }
        }
    }

    private Horizon findHorizon() throws IOException {
        Instant last = timeOfTail(runs.lastEntry().getValue(), 1).orElse(LogEntry.LATEST);
        return new Horizon(runs.lastKey(), last.plus(LogCursor.WRITE_DELAY).plusSeconds(1));
    }

    private PageWriter start(LogQuery query, Instant since) throws IOException {
        if (!query.cursor().isEmpty()) {
            LogCursor cursor = LogCursor.parse(Horizon.removeFrom(query.cursor()));
            // The numbers start again if all of a task's containers have been removed.
            if (cursor.run() <= runs.lastKey()) {
                return new PageWriter(cursor.notBefore(since), 0, query.maxBytes());
            }
        } else if (query.tail().isPresent()) {
            long missing = query.tail().getAsInt();
            for (Map.Entry<Integer, Source> run : runs.descendingMap().entrySet()) {
                LogCursor start = LogCursor.at(run.getKey(), since);
                LogCursor near = start.notBefore(estimateTail(run.getValue(), missing));
                long lines = countLines(run.getValue(), near);
                if (lines <= missing && !near.equals(start)) {
                    near = start;
                    lines = countLines(run.getValue(), start);
                }
                if (lines >= missing) {
                    return new PageWriter(near, lines - missing, query.maxBytes());
                }
                missing -= lines;
            }
        }
        return new PageWriter(LogCursor.at(runs.firstKey(), since), 0, query.maxBytes());
    }

    /**
     * Returns a time that probably precedes the last lines. The engine's own selection cannot be used directly: Docker
     * counts the pieces of long lines, and Podman 4 joins them to the wrong line.
     */
    private static Instant estimateTail(Source source, long lines) throws IOException {
        return lines > MAX_TAIL
                ? Instant.EPOCH
                : timeOfTail(source, 2 * lines + TAIL_MARGIN).orElse(Instant.EPOCH);
    }

    /** Returns the time of the first of the log's last entries, if it can be determined. */
    private static Optional<Instant> timeOfTail(Source source, long entries) throws IOException {
        try (InputStream stream = source.open("tail=" + entries)) {
            return LogEntry.read(new Frames(stream)).map(LogEntry::time);
        } catch (Frames.TooLongException _) {
            return Optional.empty(); // Podman has joined the pieces of a very long line.
        }
    }

    /** Counts the lines from a position at which both streams have the same time. An incomplete last line counts. */
    private static long countLines(Source source, LogCursor start) throws IOException {
        long lines = 0;
        var isOpen = new boolean[2];
        try (InputStream stream = source.open("since=" + start.since())) {
            var frames = new Frames(stream);
            for (Optional<LogEntry> next = LogEntry.read(frames); next.isPresent(); next = LogEntry.read(frames)) {
                LogEntry entry = next.get();
                if (!entry.time().isBefore(start.out().time())) {
                    lines += entry.endsLine() ? 1 : 0;
                    isOpen[entry.isError() ? 1 : 0] = !entry.endsLine();
                }
            }
        }
        return lines + (isOpen[0] ? 1 : 0) + (isOpen[1] ? 1 : 0);
    }

    /** Adds a run's entries to the page. Returns false if some of them did not fit. */
    private static boolean fill(PageWriter page, Source source) throws IOException {
        try (InputStream stream = source.open("since=" + page.cursor().since())) {
            var frames = new Frames(stream);
            for (Optional<LogEntry> next = LogEntry.read(frames); next.isPresent(); next = LogEntry.read(frames)) {
                if (!page.add(next.get())) {
                    return false;
                }
            }
            return true;
        }
    }
}
