package io.dunlin.swarm.tasks.logs;

import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import java.io.IOException;
import java.util.stream.Collectors;

/**
 * A part of a task's log as plain text, assembled from {@linkplain LogPage pages}. It answers the control API's
 * {@code task-output}, as JSON.
 *
 * @param text complete lines, possibly followed by a partial line
 * @param position the cursor after the text, or an empty string if the task has no log
 */
public record TaskOutput(String text, String position) {
    /** Bounds the search for the end of a log, whose node may claim to have more pages forever. */
    private static final int MAX_PAGES = 256;

    /** The log of one task. */
    @FunctionalInterface
    public interface Log {
        LogPage page(LogQuery query) throws IOException;
    }

    /**
     * Reads the text after a position, or the last lines if the position is empty.
     *
     * @param maxBytes the maximum size of the text; its JSON encoding is at most twice as large
     */
    public static TaskOutput read(Log log, String position, int lines, int maxBytes) throws IOException {
        int max = Math.clamp(maxBytes, 1, LogRequest.MAX_PAGE_BYTES);
        if (position.isEmpty()) {
            return last(log, lines, max);
        }
        LogQuery query = LogQuery.ALL.after(position);
        for (int size = max; ; size /= 2) {
            LogPage page = log.page(query.maxBytes(size));
            String text = text(page);
            if (size == 1 || startOfEnd(text, max) == 0) {
                return new TaskOutput(text, page.cursor());
            }
        }
    }

    private static TaskOutput last(Log log, int lines, int max) throws IOException {
        LogQuery query = LogQuery.ALL.tail(lines);
        String kept = "";
        for (int pages = 1; ; pages++) {
            LogPage page = log.page(query);
            String text = kept + text(page);
            int start = startOfEnd(text, max);
            int nextLine = start == 0 ? 0 : text.indexOf('\n', start - 1) + 1;
            kept = text.substring(nextLine > 0 && nextLine < text.length() ? nextLine : start);
            if (!page.hasMore() || pages == MAX_PAGES) {
                return new TaskOutput(kept, page.cursor());
            }
            query = query.after(page.cursor());
        }
    }

    private static String text(LogPage page) {
        return page.lines().stream().map(LogPage.Line::text).collect(Collectors.joining());
    }

    /** Returns the index from which the rest of a text is within the limit. */
    private static int startOfEnd(String text, int max) {
        int start = text.length();
        int free = 2 * max;
        while (start > 0 && text.length() - start < max && free >= jsonSize(text.charAt(start - 1))) {
            free -= jsonSize(text.charAt(--start));
        }
        return start;
    }

    /** Returns the worst-case size of a character in JSON. Binary output would otherwise exceed an RPC's frame. */
    private static int jsonSize(char c) {
        return switch (c) {
            case '\n', '\r', '\t', '"', '\\' -> 2;
            default -> c < ' ' || Character.isSurrogate(c) ? 6 : c > '~' ? 3 : 1;
        };
    }
}
