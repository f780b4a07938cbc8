package io.dunlin.runners.containers.engine;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Reads the stream in which an engine multiplexes standard output and standard error. Each frame has an 8-byte header
 * that starts with the stream type and ends with the payload length (Docker Engine API, "Stream format"). Not
 * thread-safe.
 */
public record Frames(InputStream stream) {
    private static final int HEADER_LENGTH = 8;
    private static final int LENGTH_OFFSET = 4;
    private static final int STANDARD_ERROR = 2;
    private static final int ENGINE_ERROR = 3;

    /** The maximum frame size, far above the 16 KiB at which Docker splits lines. */
    private static final int MAX_FRAME = 1 << 20;

    /** A piece of output. The caller owns the payload. */
    public record Frame(boolean isError, ByteBuffer payload) {}

    /** Thrown when a frame exceeds the maximum size. */
    public static final class TooLongException extends IOException {
        private static final long serialVersionUID = 1;

        TooLongException(int length) {
            super("invalid container output frame length of " + length + " bytes: expected at most " + MAX_FRAME);
        }
    }

    /**
     * Returns the next frame, or empty at the end of the stream.
     *
     * @throws IOException if the stream is malformed, or the engine reports an error in it
     */
    public Optional<Frame> next() throws IOException {
        byte[] header = stream.readNBytes(HEADER_LENGTH);
        if (header.length == 0) {
            return Optional.empty();
        }
        int length = header.length < HEADER_LENGTH ? 0 : ByteBuffer.wrap(header).getInt(LENGTH_OFFSET);
        if (length < 0 || length > MAX_FRAME) {
            throw new TooLongException(length);
        }
        byte[] payload = stream.readNBytes(length);
        if (header.length < HEADER_LENGTH || payload.length < length) {
            throw new EOFException("the container's output ends in the middle of a frame");
        }
        if (header[0] == ENGINE_ERROR) {
            throw new IOException(new String(payload, StandardCharsets.UTF_8).strip());
        }
        return Optional.of(new Frame(header[0] == STANDARD_ERROR, ByteBuffer.wrap(payload)));
    }
}
