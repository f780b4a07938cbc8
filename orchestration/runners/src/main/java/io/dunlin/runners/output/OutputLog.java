package io.dunlin.runners.output;

import io.dunlin.runners.output.OutputFile.Snapshot;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogPage.Line;
import io.dunlin.swarm.LogQuery;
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
            reader = OutputReader.ofTail(output, query.tail().getAsInt());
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
}
