package io.dunlin.runners.containers.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the log of a container with a terminal into {@link Frames}. An engine sends such a log unframed, with a
 * timestamp in front of each entry. Not thread-safe.
 */
final class TerminalFrames extends InputStream {
    /** The length of Docker's entries for a long line: a timestamp, a space and 16 KiB, without a line break. */
    private static final int MAX_ENTRY = 31 + 16 * 1024;

    private static final Pattern TIMESTAMP =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]{8,18}(Z|[+-]\\d\\d:\\d\\d) ");
    private static final int STANDARD_OUTPUT = 1;

    private final InputStream log;
    private ByteBuffer frame = ByteBuffer.allocate(0);
    private String timestamp = "";

    private TerminalFrames(InputStream log) {
        this.log = log;
    }

    /** Returns a log with timestamps as frames, whether or not it is framed already. Closes the log if that fails. */
    static InputStream of(InputStream log) throws IOException {
        var buffered = new BufferedInputStream(log);
        try {
            buffered.mark(1);
            int first = buffered.read();
            buffered.reset();
            // A frame starts with a stream number from 0 to 3, and a timestamp with a digit.
            return Character.isDigit(first) ? new TerminalFrames(buffered) : buffered;
        } catch (IOException e) {
            log.close();
            throw e;
        }
    }

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(frame.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, frame.remaining());
        frame.get(into, offset, count);
        return count;
    }

    /** Reads the next entry if the current frame is used up. Returns false at the end of the log. */
    private boolean fill() throws IOException {
        if (frame.hasRemaining()) {
            return true;
        }
        var entry = new StringBuilder();
        for (int next = 0; next != '\n' && entry.length() < MAX_ENTRY && (next = log.read()) >= 0; ) {
            entry.append((char) next);
        }
        if (entry.isEmpty()) {
            return false;
        }
        Matcher own = TIMESTAMP.matcher(entry);
        if (own.lookingAt()) {
            timestamp = own.group();
        } else {
            entry.insert(0, timestamp); // This is the rest of a long entry.
        }
        frame = ByteBuffer.allocate(2 * Integer.BYTES + entry.length())
                .put((byte) STANDARD_OUTPUT)
                .position(Integer.BYTES)
                .putInt(entry.length())
                .put(entry.toString().getBytes(ISO_8859_1))
                .flip();
        return true;
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
