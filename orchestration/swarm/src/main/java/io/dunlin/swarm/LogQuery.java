package io.dunlin.swarm;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Selects a page of a task's log. Immutable; each setter returns a modified copy.
 * <pre>{@code
 * LogPage page = swarm.logs(task, LogQuery.ALL.tail(100));
 * LogPage next = swarm.logs(task, LogQuery.ALL.after(page.cursor()));
 * }</pre>
 */
public final class LogQuery {
    /** Selects the log from its oldest line, in pages of up to 256 KiB. */
    public static final LogQuery ALL = new LogQuery("", -1, null, 256 << 10);

    private final String cursor;
    private final int tail;
    private final @Nullable Instant since;
    private final int maxBytes;

    private LogQuery(String cursor, int tail, @Nullable Instant since, int maxBytes) {
        this.cursor = cursor;
        this.tail = tail;
        this.since = since;
        this.maxBytes = maxBytes;
    }

    /** Continues after an earlier page. A non-empty cursor takes precedence over {@link #tail(int)}. */
    public LogQuery after(String other) {
        return new LogQuery(other, tail, since, maxBytes);
    }

    /** Starts at the given number of lines before the end of the log. */
    public LogQuery tail(int lines) {
        if (lines < 0) {
            throw new IllegalArgumentException("the number of lines must not be negative: " + lines);
        }
        return new LogQuery(cursor, lines, since, maxBytes);
    }

    /** Omits the lines that were written before the given time, by the clock of the task's node. */
    public LogQuery since(Instant other) {
        return new LogQuery(cursor, tail, other, maxBytes);
    }

    /** Limits the size of the page. A node may return less. */
    public LogQuery maxBytes(int other) {
        if (other < 1) {
            throw new IllegalArgumentException("the page size must be positive: " + other);
        }
        return new LogQuery(cursor, tail, since, other);
    }

    /** Returns the cursor to continue from, or an empty string for the first page. */
    public String cursor() {
        return cursor;
    }

    public OptionalInt tail() {
        return tail < 0 ? OptionalInt.empty() : OptionalInt.of(tail);
    }

    public Optional<Instant> since() {
        return Optional.ofNullable(since);
    }

    public int maxBytes() {
        return maxBytes;
    }
}
