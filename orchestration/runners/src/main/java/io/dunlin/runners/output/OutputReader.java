package io.dunlin.runners.output;

import io.dunlin.runners.output.OutputFile.Snapshot;
import io.dunlin.swarm.LogPage.Line;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/** Reads a program's output line by line, through a buffer of fixed size. Long lines come in pieces. Not thread-safe. */
final class OutputReader {
    /** The line that stands for output that was rotated away ahead of the reader. */
    static final String DROPPED = "(some output was dropped before it could be read)\n";

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int MAX_PIECE_BYTES = 16 << 10;
    private static final int MAX_UTF8_BYTES = 4;

    private final Snapshot output;
    private final byte[] buffer = new byte[BUFFER_BYTES];

    /** The offset of the buffer's first byte in the output stream. */
    private long base;

    private int length;
    private long offset;
    private Optional<Instant> lineTime;

    /** Creates a reader that continues at a cursor. */
    OutputReader(Snapshot output, OutputCursor cursor) {
        this.output = output;
        this.offset = cursor.offset();
        this.base = offset;
        this.lineTime = cursor.lineTime();
    }

    /** Returns a reader for the last lines of the output. */
    static OutputReader ofTail(Snapshot output, int lines) throws IOException {
        long oldest = output.start();
        var reader = new OutputReader(output, OutputCursor.at(oldest));
        // The line break at the very end terminates the last line, and does not begin another.
        int missing = lines;
        for (long to = output.end(); to > oldest; to -= BUFFER_BYTES) {
            reader.load(Math.max(oldest, to - BUFFER_BYTES));
            for (int i = (int) Math.min(reader.length, to - reader.base) - 1; i >= 0; i--) {
                long next = reader.base + i + 1;
                if (reader.buffer[i] == '\n' && (next == output.end() ? missing == 0 : --missing <= 0)) {
                    return new OutputReader(output, OutputCursor.at(next));
                }
            }
        }
        return ofOldest(output, oldest);
    }

    /** Returns a reader that starts with the first complete line at or after an offset. */
    static OutputReader ofOldest(Snapshot output, long from) throws IOException {
        var reader = new OutputReader(output, OutputCursor.at(from));
        reader.load(from);
        if (reader.base > 0) {
            reader.skipPartialLine();
        }
        return reader;
    }

    OutputCursor position() {
        return new OutputCursor(offset, lineTime, 0);
    }

    /**
     * Returns the next line, or its next piece if it is longer than {@code maxBytes}. Returns empty at the end of the
     * output, and in front of a line that the logger has only begun to write.
     */
    Optional<Line> next(int maxBytes) throws IOException {
        if (base + length < Math.min(output.end(), offset + LineHeader.LENGTH + MAX_PIECE_BYTES)) {
            load(offset);
            if (base > offset) {
                skipPartialLine();
                return Optional.of(new Line(Instant.EPOCH, false, DROPPED));
            }
        }
        int from = (int) (offset - base);
        boolean hasEnd = base + length >= output.end();
        if (from == length || (hasEnd && lineTime.isEmpty() && LineHeader.isIncomplete(buffer, from, length))) {
            return Optional.empty();
        }
        Optional<Instant> header = lineTime.isEmpty() ? LineHeader.time(buffer, from, length) : Optional.empty();
        Instant time = lineTime.or(() -> header).orElse(Instant.EPOCH);
        from += header.isPresent() ? LineHeader.LENGTH : 0;
        int limit = Math.min(length, from + Math.clamp(maxBytes, MAX_UTF8_BYTES, MAX_PIECE_BYTES));
        int lineBreak = indexOfLineBreak(from, limit);
        int to = lineBreak >= 0 ? lineBreak + 1 : wholeCharacters(from, limit);
        if (lineBreak < 0 && hasEnd && limit == length && (to == from || !time.equals(Instant.EPOCH))) {
            return Optional.empty();
        }
        to = to == from ? limit : to; // The rest of the character has been dropped.
        offset = base + to;
        lineTime = lineBreak >= 0 ? Optional.empty() : Optional.of(time);
        return Optional.of(new Line(time, false, new String(buffer, from, to - from, StandardCharsets.UTF_8)));
    }

    private void load(long from) throws IOException {
        var bytes = ByteBuffer.wrap(buffer);
        base = output.read(from, bytes);
        length = bytes.position();
    }

    /** Moves to the first line that starts in the buffer. Segments are cut without regard to lines. */
    private void skipPartialLine() {
        boolean isLineStart = LineHeader.time(buffer, 0, length).isPresent();
        offset = base + (isLineStart ? 0 : indexOfLineBreak(0, length) + 1);
        lineTime = Optional.empty();
    }

    private int indexOfLineBreak(int from, int to) {
        for (int i = from; i < to; i++) {
            if (buffer[i] == '\n') {
                return i;
            }
        }
        return -1;
    }

    /** Returns the end of the range without a final incomplete UTF-8 sequence (RFC 3629, section 3). */
    private int wholeCharacters(int from, int to) {
        for (int i = to - 1; i >= Math.max(from, to - MAX_UTF8_BYTES + 1); i--) {
            int leadingOnes = Integer.numberOfLeadingZeros(~buffer[i] << 24);
            if (leadingOnes != 1) {
                return leadingOnes <= MAX_UTF8_BYTES && i + leadingOnes > to ? i : to;
            }
        }
        return to;
    }
}
