package io.dunlin.daemon.api.reply;

import java.util.List;

/**
 * A page of a task's log, or the reason why it cannot be read.
 *
 * @param cursor the position after the last line; empty if the task has no log yet
 * @param more whether the next page already has lines
 * @param failure why the log cannot be read, or an empty string
 * @param timedOut whether the failure is that the task's node did not respond
 */
public record LogPageReply(List<Line> lines, String cursor, boolean more, String failure, boolean timedOut) {
    /**
     * A line, or a piece of a long line.
     *
     * @param time when the line was written, in UTC with nine fractional digits (RFC 3339); empty if that is unknown
     * @param stream {@code stdout} or {@code stderr}
     * @param text the text with its line break. Without one, it continues in the next piece of the same stream
     */
    public record Line(String time, String stream, String text) {}
}
