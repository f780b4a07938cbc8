package io.dunlin.runners.containers.logs;

import io.dunlin.runners.containers.engine.Frames;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;

/** Joins the entries of a container's log into lines for {@link ContainerOutput}, in bounded memory. Not thread-safe. */
final class LogLines {
    static final String TRUNCATED = " (line truncated)\n";

    private final Frames frames;
    private final LogPosition start;
    private final int maxSize;
    private LogPosition position = LogPosition.START;
    private int entries;

    /**
     * Creates a reader.
     *
     * @param start the position before which entries are skipped
     * @param maxSize the {@link #size} at which a line is truncated
     */
    LogLines(InputStream frames, LogPosition start, int maxSize) {
        this.frames = new Frames(frames);
        this.start = start;
        this.maxSize = maxSize;
    }

    /** Returns an upper bound for the size of a string in bytes when it is sent as JSON. */
    static int size(String text) {
        return text.chars().map(LogLines::size).sum();
    }

    private static int size(int character) {
        if (character == '\n' || character == '\t' || character == '"' || character == '\\') {
            return 2;
        }
        if (character < ' ' || Character.isSurrogate((char) character)) {
            return 6;
        }
        return character < 0x80 ? 1 : 3;
    }

    /**
     * Returns the next line, or empty at the end of the log. Every line except possibly the last includes its line
     * break.
     */
    Optional<String> next() throws IOException {
        var line = new StringBuilder();
        int free = maxSize - size(TRUNCATED);
        for (Optional<String> piece = nextEntry(); piece.isPresent(); piece = nextEntry()) {
            String text = piece.get();
            for (int i = 0; i < text.length() && free >= 0; i++) {
                free -= size(text.charAt(i));
                if (free >= 0) {
                    line.append(text.charAt(i));
                }
            }
            if (text.endsWith("\n")) {
                break;
            }
        }
        if (free < 0) {
            line.append(TRUNCATED);
        }
        return line.isEmpty() ? Optional.empty() : Optional.of(line.toString());
    }

    private Optional<String> nextEntry() throws IOException {
        for (Optional<LogEntry> entry = LogEntry.read(frames); entry.isPresent(); entry = LogEntry.read(frames)) {
            Instant stamp = entry.get().time();
            entries++;
            position = position.after(stamp);
            boolean isNew = stamp.isAfter(start.time())
                    || (stamp.equals(start.time())
                            && (position.time().isAfter(stamp) || position.entries() > start.entries()));
            if (isNew) {
                return entry.map(LogEntry::text);
            }
        }
        return Optional.empty();
    }

    /** Returns the log position after the most recently read line. */
    LogPosition position() {
        return position;
    }

    /** Returns the number of log entries read so far, including skipped ones. */
    int entries() {
        return entries;
    }
}
