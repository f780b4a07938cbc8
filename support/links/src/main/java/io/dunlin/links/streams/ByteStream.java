package io.dunlin.links.streams;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A bidirectional stream of bytes. It blocks during a handshake, which has its own thread, and is non-blocking once it
 * has moved to the event loop. One thread may read while another one writes.
 */
public interface ByteStream {
    /** Reads some bytes, and returns their number, or -1 at the end of the stream. */
    int read(ByteBuffer target) throws IOException;

    /**
     * Writes as many bytes as possible. Returns true if all of them, and all that the stream had buffered, have reached
     * the operating system. Otherwise, the caller must call again, even if {@code source} has been consumed.
     */
    boolean write(ByteBuffer source) throws IOException;

    /** Reads exactly {@code length} bytes from a blocking stream. */
    default byte[] readFully(int length) throws IOException {
        var buffer = ByteBuffer.allocate(length);
        while (buffer.hasRemaining()) {
            if (read(buffer) < 0) {
                throw new EOFException("the peer closed the connection");
            }
        }
        return buffer.array();
    }

    /** Reads one unsigned byte from a blocking stream. */
    default int readByte() throws IOException {
        return readFully(1)[0] & 0xff;
    }

    /** Writes the concatenation of {@code parts} to a blocking stream. */
    default void writeFully(byte[]... parts) throws IOException {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        var buffer = ByteBuffer.allocate(length);
        for (byte[] part : parts) {
            buffer.put(part);
        }
        buffer.flip();
        boolean isWritten = false;
        while (!isWritten) {
            isWritten = write(buffer);
        }
    }
}
