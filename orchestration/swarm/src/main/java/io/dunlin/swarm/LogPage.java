package io.dunlin.swarm;

import java.time.Instant;
import java.util.List;

/**
 * Consecutive lines of a task's log.
 *
 * @param cursor an opaque position after the last line, for {@link LogQuery#after}
 * @param hasMore whether the next page has more lines. Once the lines that existed at the first page have been read, it
 *     may be false although the task has written others since
 */
public record LogPage(List<Line> lines, String cursor, boolean hasMore) {
    /**
     * One line of output.
     *
     * @param time when the line was written, or {@link Instant#EPOCH} if that was not recorded
     * @param isError whether the line was written to standard error
     * @param text the line, including its line break. Without one, the line is incomplete and continues in the next
     *     line of the same stream
     */
    public record Line(Instant time, boolean isError, String text) {}

    public LogPage {
        lines = List.copyOf(lines);
    }
}
