package io.dunlin.runners.output;

import io.dunlin.runners.output.OutputFile.Snapshot;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogPage.Line;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.TaskOutput;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;

/** Answers log queries from a program's stored output. Thread-safe. */
public record OutputLog(OutputFile file) {
    /** The maximum number of stored bytes per page. */
    private static final int MAX_PAGE_BYTES = 256 << 10;

    /** Returns a page of the log, or empty if there is no log. Lines without a time are never filtered by time. */
    public Optional<LogPage> page(LogQuery query) throws IOException {
        Snapshot output = file.snapshot();
        if (output.segments().isEmpty()) {
            return Optional.empty();
        }
        long until = output.end();
        OutputReader reader;
        if (!query.cursor().isEmpty()) {
            var cursor = OutputCursor.parse(query.cursor());
            until = cursor.until() > 0 ? cursor.until() : until;
            reader = new OutputReader(output, cursor);
        } else if (query.tail().isPresent()) {
            reader = OutputReader.ofTail(output, query.tail().getAsInt(), Long.MAX_VALUE);
        } else {
            reader = OutputReader.ofOldest(output, output.start());
        }
        return Optional.of(page(reader, until, query));
    }

    private static LogPage page(OutputReader reader, long until, LogQuery query) throws IOException {
        int maxBytes = Math.min(query.maxBytes(), MAX_PAGE_BYTES);
        Instant since = query.since().orElse(Instant.MIN);
        var lines = new ArrayList<Line>();
        long size = 0;
        for (OutputCursor before = reader.position(); before.offset() < until; before = reader.position()) {
            Optional<Line> line = reader.next(maxBytes);
            if (line.isEmpty()) {
                break;
            }
            Instant time = line.get().time();
            if (time.isBefore(since) && !time.equals(Instant.EPOCH)) {
                continue;
            }
            size += reader.position().offset() - before.offset();
            if (size > maxBytes && !lines.isEmpty()) {
                return new LogPage(lines, before.until(until).toString(), true);
            }
            lines.add(line.get());
        }
        return new LogPage(lines, reader.position().toString(), false);
    }

    /**
     * Returns a chunk of the log as plain text, for the requests of version 0.2.0.
     *
     * @param position the cursor from an earlier {@link TaskOutput}, or an empty string to read the last lines
     * @param lines the number of lines to return if no position is given
     * @param maxBytes the maximum size of the text, in bytes; its JSON encoding is at most twice as large
     */
    public TaskOutput text(String position, int lines, int maxBytes) throws IOException {
        Snapshot output = file.snapshot();
        if (output.segments().isEmpty()) {
            return TaskOutput.NOTHING;
        }
        int max = Math.clamp(maxBytes, 1, MAX_PAGE_BYTES);
        return position.isEmpty()
                ? lastText(OutputReader.ofTail(output, lines, max), max)
                : nextText(new OutputReader(output, OutputCursor.parse(position)), max);
    }

    private static TaskOutput lastText(OutputReader reader, int max) throws IOException {
        var text = new StringBuilder();
        for (Optional<Line> line = reader.next(max); line.isPresent(); line = reader.next(max)) {
            text.append(line.get().text());
        }
        int begin = text.length();
        for (int room = 2 * max; begin > 0 && room >= jsonSize(text.charAt(begin - 1)); begin--) {
            room -= jsonSize(text.charAt(begin - 1));
        }
        return new TaskOutput(text.substring(begin), reader.position().toString());
    }

    /** Returns whole lines, or a part of the first line if that alone exceeds the limit. */
    private static TaskOutput nextText(OutputReader reader, int max) throws IOException {
        var text = new StringBuilder();
        OutputCursor afterLine = reader.position();
        int lineEnd = 0;
        int room = 2 * max;
        while (true) {
            OutputCursor before = reader.position();
            // A byte takes up to six bytes as JSON, so the first piece always fits.
            Optional<String> piece = reader.next(max / 3).map(Line::text);
            if (piece.isEmpty()) {
                break;
            }
            room -= piece.get().chars().map(c -> jsonSize((char) c)).sum();
            if (!text.isEmpty() && (room < 0 || text.length() + piece.get().length() > max)) {
                if (lineEnd == 0) {
                    return new TaskOutput(text.toString(), before.toString());
                }
                break;
            }
            text.append(piece.get());
            if (piece.get().endsWith("\n")) {
                afterLine = reader.position();
                lineEnd = text.length();
            }
        }
        return new TaskOutput(text.substring(0, lineEnd), afterLine.toString());
    }

    /**
     * Returns the worst-case size of a character after JSON encoding. Text is limited by its encoded size, because binary
     * output would otherwise exceed the maximum RPC frame size.
     */
    private static int jsonSize(char c) {
        return switch (c) {
            case '\n', '\r', '\t', '"', '\\' -> 2;
            default -> c < ' ' || Character.isSurrogate(c) ? 6 : c > '~' ? 3 : 1;
        };
    }
}
