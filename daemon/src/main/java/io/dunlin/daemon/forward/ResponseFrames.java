package io.dunlin.daemon.forward;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * The framing of a response on a Unix domain socket, which has no reset and so ends a cut stream like a complete one. Each
 * frame begins with its length, as a big-endian 32-bit number. An empty frame ends a complete response.
 */
public final class ResponseFrames {
    private static final int BUFFER_SIZE = 1 << 14;

    private ResponseFrames() {}

    static ByteBuffer header(int length) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(0, length);
    }

    /**
     * Copies the payload of a response.
     *
     * @throws EOFException if the response is cut, after all of its bytes have been copied
     */
    public static void transfer(InputStream framed, OutputStream out) throws IOException {
        var in = new DataInputStream(framed);
        var buffer = new byte[BUFFER_SIZE];
        for (int length = in.readInt(); length != 0; length = in.readInt()) {
            if (length < 0) {
                throw new IOException("the node sent a frame of " + length + " bytes: expected 0 or more");
            }
            while (length > 0) {
                int bytes = in.read(buffer, 0, Math.min(length, buffer.length));
                if (bytes < 0) {
                    throw new EOFException();
                }
                out.write(buffer, 0, bytes);
                length -= bytes;
            }
        }
    }
}
