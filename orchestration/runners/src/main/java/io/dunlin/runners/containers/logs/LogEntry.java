package io.dunlin.runners.containers.logs;

import io.dunlin.runners.containers.engine.Frames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/**
 * One entry of a container's log. An engine splits a long line into several entries, and only the last of them ends
 * with a line break.
 */
record LogEntry(Instant time, boolean isError, ByteBuffer message) {
    /** The latest time that a cursor can hold. */
    static final Instant LATEST = Instant.parse("9999-12-31T00:00:00Z");

    /** Reads the next entry, or returns empty at the end of the log. A frame holds a timestamp, a space and the message. */
    static Optional<LogEntry> read(Frames frames) throws IOException {
        Optional<Frames.Frame> frame = frames.next();
        if (frame.isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer payload = frame.get().payload();
        var stamp = new StringBuilder();
        while (payload.hasRemaining()) {
            char next = (char) payload.get();
            if (next == ' ') {
                break;
            }
            stamp.append(next);
        }
        try {
            Instant time = Instant.parse(stamp);
            if (time.isBefore(Instant.EPOCH) || time.isAfter(LATEST)) {
                throw new IOException("a container log entry has the implausible timestamp " + time);
            }
            return Optional.of(new LogEntry(time, frame.get().isError(), payload.slice()));
        } catch (DateTimeException e) {
            throw new IOException("a container log entry is missing its timestamp", e);
        }
    }

    boolean endsLine() {
        return message.limit() > 0 && message.get(message.limit() - 1) == '\n';
    }
}
