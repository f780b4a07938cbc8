package io.dunlin.node.local;

import io.dunlin.common.http.HttpHead;
import io.dunlin.common.http.HttpRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Exchanges lines of UTF-8 text over a socket, with a limit on the length of received lines. Supports one reader and
 * one writer at a time.
 */
public final class LineChannel implements AutoCloseable {
    /**
     * The initial size of the receive buffer in bytes. The buffer grows on demand, so that an idle connection uses
     * little memory.
     */
    private static final int INITIAL_CAPACITY = 4096;

    /** This is several times what browsers and metrics scrapers send. */
    private static final int MAX_HTTP_HEADER_BYTES = 1 << 16;

    /** A client that announces a longer body gets its refusal at once. */
    private static final int MAX_SKIPPED_BYTES = 999_999_999;

    private final SocketChannel channel;
    private int maxLineLength;
    private ByteBuffer received;

    public LineChannel(SocketChannel channel, int maxLineLength) {
        this.channel = channel;
        this.maxLineLength = maxLineLength;
        this.received =
                ByteBuffer.allocate(Math.min(maxLineLength, INITIAL_CAPACITY)).limit(0);
    }

    /**
     * Returns the next line without its terminator, or empty at the end of the stream.
     *
     * @throws LineTooLongException if the line exceeds the limit
     * @throws IOException if the stream ends in the middle of a line
     */
    public Optional<String> read() throws IOException {
        for (int scanned = 0; ; ) {
            for (int i = received.position() + scanned; i < received.limit(); i++) {
                if (received.get(i) == '\n') {
                    var line =
                            StandardCharsets.UTF_8.decode(received.slice(received.position(), i - received.position()));
                    received.position(i + 1);
                    return Optional.of(line.toString());
                }
            }
            scanned = received.remaining();
            if (!receive()) {
                if (received.hasRemaining()) {
                    throw new IOException("the connection was closed in the middle of a line");
                }
                return Optional.empty();
            }
        }
    }

    /** Returns the maximum length of a line, in bytes. */
    public int limit() {
        return maxLineLength;
    }

    /** Returns the size to which the receive buffer has grown, in bytes. */
    public int bufferSize() {
        return received.capacity();
    }

    /** Allows longer lines. A read that has failed with {@link LineTooLongException} can then be repeated. */
    public void raiseLimit(int bytes) {
        maxLineLength = Math.max(maxLineLength, bytes);
    }

    /** Returns up to the given number of bytes that have been received but not read, without consuming them. */
    public String peek(int bytes) {
        return StandardCharsets.UTF_8
                .decode(received.slice(received.position(), Math.min(bytes, received.remaining())))
                .toString();
    }

    /** Reads more bytes into the buffer. Returns false at the end of the stream. */
    private boolean receive() throws IOException {
        if (received.remaining() == maxLineLength) {
            throw new LineTooLongException(maxLineLength);
        }
        if (received.remaining() == received.capacity()) {
            received = ByteBuffer.allocate((int) Math.min(maxLineLength, 2L * received.capacity()))
                    .put(received);
        } else {
            received.compact();
        }
        int count = channel.read(received);
        received.flip();
        return count >= 0;
    }

    /**
     * Discards all input until the end of the stream. Otherwise, closing the connection with unread input would cause a
     * write error in a client that is still sending.
     */
    public void drain() throws IOException {
        do {
            received.limit(0);
        } while (receive());
    }

    /**
     * Reads the given number of bytes and decodes them as a UTF-8 string.
     *
     * @throws IOException if the stream ends before all bytes have been read
     */
    public String read(int bytes) throws IOException {
        while (received.remaining() < bytes) {
            if (!receive()) {
                throw new IOException("the connection was closed in the middle of a request");
            }
        }
        var text = StandardCharsets.UTF_8.decode(received.slice(received.position(), bytes));
        received.position(received.position() + bytes);
        return text.toString();
    }

    /**
     * Reads the headers of an HTTP request.
     *
     * @param first the request line, which the caller has already read
     * @throws ProtocolException if the request is malformed or unsupported
     */
    public HttpRequest readHttpRequest(String first) throws IOException {
        HttpHead.Source rest = () -> received.hasRemaining() || receive() ? received.get() & 0xff : -1;
        return HttpHead.readAfter(first + "\n", rest, first.length() + MAX_HTTP_HEADER_BYTES)
                .request();
    }

    /**
     * Reads the body of an HTTP request, which may be as long as a line.
     *
     * @throws ProtocolException if it is longer. It is discarded first, so that the client can read the response
     */
    public String readBody(HttpRequest request) throws IOException {
        long length = request.bodyLength();
        if (length > maxLineLength) {
            skip(length > MAX_SKIPPED_BYTES ? 0 : (int) length);
            throw new ProtocolException(
                    "the request is too large: its body has " + length + " bytes, and the maximum is " + maxLineLength);
        }
        return read((int) length);
    }

    /**
     * Copies the given number of bytes to a stream.
     *
     * @throws IOException if the connection ends before all bytes have been read
     */
    public void transferTo(OutputStream out, int bytes) throws IOException {
        if (bytes > received.capacity() && received.capacity() < maxLineLength) {
            // A larger buffer saves system calls.
            received = ByteBuffer.allocate(Math.min(maxLineLength, bytes))
                    .put(received)
                    .flip();
        }
        for (int left = bytes; left > 0; ) {
            if (!received.hasRemaining() && !receive()) {
                throw new IOException("the connection was closed in the middle of a message");
            }
            int some = Math.min(left, received.remaining());
            out.write(received.array(), received.arrayOffset() + received.position(), some);
            received.position(received.position() + some);
            left -= some;
        }
    }

    /**
     * Discards the given number of bytes. Closing a connection with unread bytes would reset it, and the client could
     * lose the response.
     */
    private void skip(int bytes) throws IOException {
        for (int left = bytes; left > 0; ) {
            int some = Math.min(left, received.capacity());
            var _ = read(some);
            left -= some;
        }
    }

    public void write(String line) throws IOException {
        var bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
