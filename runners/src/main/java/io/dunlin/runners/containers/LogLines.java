package io.dunlin.runners.containers;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/**
 * Reads the lines of a container's log from the engine's multiplexed stream, in bounded memory. Not thread-safe.
 *
 * <p>Each frame has an 8-byte header that starts with the stream type and ends with the payload length (Docker Engine
 * API, "Stream format"). The payload is one log entry: a timestamp, a space and the message. Container engines split a
 * long line into several entries, and only the last of them ends with a line break.
 */
final class LogLines {
    static final String TRUNCATED = " (line truncated)\n";

    private static final int HEADER_LENGTH = 8;
    private static final int LENGTH_OFFSET = 4;
    private static final int ENGINE_ERROR = 3;

    /** The maximum frame size, far above the 16 KiB at which Docker splits lines. */
    private static final int MAX_FRAME = 1 << 20;

    private final InputStream frames;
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
        this.frames = frames;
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
        for (Optional<String> frame = nextFrame(); frame.isPresent(); frame = nextFrame()) {
            String[] parts = frame.get().split(" ", 2);
            Instant stamp = timestamp(parts[0]);
            entries++;
            position = position.after(stamp);
            boolean isNew = stamp.isAfter(start.time())
                    || (stamp.equals(start.time())
                            && (position.time().isAfter(stamp) || position.entries() > start.entries()));
            if (isNew) {
                return Optional.of(parts.length == 2 ? parts[1] : "");
            }
        }
        return Optional.empty();
    }

    private Optional<String> nextFrame() throws IOException {
        byte[] header = frames.readNBytes(HEADER_LENGTH);
        if (header.length == 0) {
            return Optional.empty();
        }
        int length = header.length < HEADER_LENGTH ? 0 : ByteBuffer.wrap(header).getInt(LENGTH_OFFSET);
        if (length < 0 || length > MAX_FRAME) {
            throw new IOException(
                    "invalid container log frame length of " + length + " bytes: expected at most " + MAX_FRAME);
        }
        byte[] payload = frames.readNBytes(length);
        if (header.length < HEADER_LENGTH || payload.length < length) {
            throw new EOFException("the container's log ends in the middle of a frame");
        }
        String text = new String(payload, StandardCharsets.UTF_8);
        if (header[0] == ENGINE_ERROR) {
            throw new IOException(text.strip());
        }
        return Optional.of(text);
    }

    private static Instant timestamp(String text) throws IOException {
        try {
            return Instant.parse(text);
        } catch (DateTimeException e) {
            throw new IOException("a container log entry is missing its timestamp", e);
        }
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
