package io.dunlin.runners.containers.logs;

import io.dunlin.runners.containers.logs.LogCursor.Mark;
import io.dunlin.swarm.LogPage;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Fills one page with the log entries after a cursor, and moves the cursor past what it takes. Not thread-safe. */
final class PageWriter {
    /** The size charged for each line besides its text, which bounds a page of very short lines. */
    private static final int LINE_OVERHEAD = 16;

    private final List<Line> lines = new ArrayList<>();
    private final CharsetDecoder decoder =
            StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
    private LogCursor cursor;
    private Stream out = new Stream();
    private Stream error = new Stream();
    private long linesToSkip;
    private int free;

    private record Line(Instant time, boolean isError, StringBuilder text) {}

    /** How far one stream of the engine's response has been read. */
    private static final class Stream {
        Instant time = Instant.EPOCH;

        /** The number of message bytes with that timestamp. */
        long bytes;

        /** The first bytes of a character that continues in the next entry. The cursor stays before them. */
        ByteBuffer partial = ByteBuffer.allocate(0);
    }

    /**
     * Creates an empty page.
     *
     * @param linesToSkip the number of lines after the cursor to omit
     */
    PageWriter(LogCursor cursor, long linesToSkip, int maxBytes) {
        this.cursor = cursor;
        this.linesToSkip = linesToSkip;
        this.free = maxBytes;
    }

    LogCursor cursor() {
        return cursor;
    }

    /** Takes the next entry of the engine's response. Returns false if the page is full. */
    boolean add(LogEntry entry) {
        Stream stream = entry.isError() ? error : out;
        Mark mark = cursor.mark(entry.isError());
        if (entry.time().isAfter(stream.time)) {
            stream.time = entry.time();
            stream.bytes = 0;
        }
        // An entry from after a backward step of the clock counts towards the latest timestamp, and so is not lost.
        int length = entry.message().limit();
        long taken = stream.time.equals(mark.time()) ? Math.clamp(mark.bytes() - stream.bytes, 0, length) : 0;
        stream.bytes += length;
        if (stream.time.isBefore(mark.time()) || taken == length) {
            return true;
        }
        if (linesToSkip > 0) {
            linesToSkip -= entry.endsLine() ? 1 : 0;
            cursor = cursor.with(entry.isError(), new Mark(stream.time, stream.bytes, !entry.endsLine()));
            return true;
        }
        return append(entry, stream, entry.message().duplicate().position((int) taken));
    }

    private boolean append(LogEntry entry, Stream stream, ByteBuffer message) {
        ByteBuffer bytes = ByteBuffer.allocate(stream.partial.remaining() + message.remaining())
                .put(stream.partial)
                .put(message)
                .flip();
        String text = decode(bytes, bytes.remaining());
        boolean fits = size(text) <= free;
        if (!fits && !lines.isEmpty()) {
            return false;
        }
        // An entry that is larger than a page is split. A page takes at least one character, so that reading advances.
        while (size(text) > free && text.length() > 2) {
            text = decode(bytes.rewind(), Math.max(2, text.length() / 2));
        }
        stream.partial = bytes;
        if (!text.isEmpty()) {
            write(entry.time(), entry.isError(), text);
            Mark mark = new Mark(stream.time, Math.max(0, stream.bytes - bytes.remaining()), !text.endsWith("\n"));
            cursor = cursor.with(entry.isError(), mark);
        }
        return fits;
    }

    /** Decodes complete characters, and leaves the rest in the buffer. */
    private String decode(ByteBuffer bytes, int maxChars) {
        CharBuffer chars = CharBuffer.allocate(maxChars);
        decoder.reset().decode(bytes, chars, false);
        return chars.flip().toString();
    }

    private static int size(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private void write(Instant time, boolean isError, String text) {
        if (lines.isEmpty()
                || lines.getLast().isError() != isError
                || !cursor.mark(isError).isOpen()) {
            lines.add(new Line(time, isError, new StringBuilder()));
            free -= LINE_OVERHEAD;
        }
        lines.getLast().text().append(text);
        free -= size(text);
    }

    /**
     * Continues with the next run. An incomplete last line is terminated, so that it does not merge with that run's
     * first line. Returns false if the page is full.
     */
    boolean continueWith(LogCursor next) {
        for (boolean isError : List.of(false, true)) {
            Mark mark = cursor.mark(isError);
            if (mark.isOpen() && linesToSkip == 0) {
                if (free < 1 && !lines.isEmpty()) {
                    return false;
                }
                write(mark.time(), isError, "\n");
                cursor = cursor.with(isError, new Mark(mark.time(), mark.bytes(), false));
            }
        }
        cursor = next;
        out = new Stream();
        error = new Stream();
        linesToSkip = 0;
        return true;
    }

    List<LogPage.Line> lines() {
        return lines.stream()
                .map(line -> new LogPage.Line(
                        line.time(), line.isError(), line.text().toString()))
                .toList();
    }
}
