package io.dunlin.daemon.web;

import io.dunlin.node.local.HttpRequest;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** One request and its response on a non-blocking channel. Confined to the thread of its {@link WebServer}. */
final class WebConnection {
    /** The limit is generous, because a browser also sends any cookies that it has stored for the same host. */
    private static final int MAX_HEAD_BYTES = 32 << 10;

    private static final int INITIAL_BYTES = 1024;

    /** The JDK copies each write to direct memory, whose limit the application shares. */
    private static final int MAX_WRITE_BYTES = 64 << 10;

    private final SocketChannel channel;
    private final SelectionKey key;
    private final long deadlineNanos;
    private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BYTES);
    private int lineStart;
    private Phase phase = Phase.READING;

    enum Phase {
        READING,
        WAITING_FOR_SITE,
        WRITING,
        /** The client closes first, because closing with unread input would reset the connection. */
        CLOSING
    }

    WebConnection(SocketChannel channel, Selector selector, long deadlineNanos) throws IOException {
        this.channel = channel;
        this.deadlineNanos = deadlineNanos;
        this.key = channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
    }

    Phase phase() {
        return phase;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /**
     * Transfers what the channel is ready for. Returns the request once, when it is complete.
     *
     * @throws IOException if the client has disconnected
     * @throws IllegalArgumentException if the request is malformed
     */
    Optional<HttpRequest> advance() throws IOException {
        switch (phase) {
            case READING -> {
                return readRequest();
            }
            case WAITING_FOR_SITE -> {}
            case WRITING -> write();
            case CLOSING -> read(buffer.clear());
        }
        return Optional.empty();
    }

    private void read(ByteBuffer target) throws IOException {
        if (channel.read(target) < 0) {
            throw new EOFException();
        }
    }

    private Optional<HttpRequest> readRequest() throws IOException {
        int scanned = buffer.position();
        read(buffer);
        for (int i = scanned; i < buffer.position(); i++) {
            if (buffer.get(i) == '\n') {
                String line = text(lineStart, i);
                if (lineStart == 0 ? !HttpRequest.isRequestLine(line) : line.isBlank()) {
                    enter(Phase.WAITING_FOR_SITE, 0);
                    return Optional.of(HttpRequest.withoutBody(text(0, i)));
                }
                lineStart = i + 1;
            }
        }
        if (buffer.position() == MAX_HEAD_BYTES) {
            throw new IllegalArgumentException("the request headers exceed " + MAX_HEAD_BYTES + " bytes");
        }
        if (!buffer.hasRemaining()) {
            buffer = ByteBuffer.allocate(2 * buffer.capacity()).put(buffer.flip());
        }
        return Optional.empty();
    }

    private String text(int from, int to) {
        return StandardCharsets.UTF_8.decode(buffer.slice(from, to - from)).toString();
    }

    /** Sets the response, which {@link #advance} sends. */
    void respond(ByteBuffer response) {
        buffer = response;
        enter(Phase.WRITING, SelectionKey.OP_WRITE);
    }

    private void write() throws IOException {
        int written = channel.write(buffer.slice(buffer.position(), Math.min(buffer.remaining(), MAX_WRITE_BYTES)));
        buffer.position(buffer.position() + written);
        if (!buffer.hasRemaining()) {
            channel.shutdownOutput();
            buffer = ByteBuffer.allocate(INITIAL_BYTES);
            enter(Phase.CLOSING, SelectionKey.OP_READ);
        }
    }

    private void enter(Phase next, int interest) {
        phase = next;
        key.interestOps(interest);
    }

    void close() throws IOException {
        channel.close();
    }
}
