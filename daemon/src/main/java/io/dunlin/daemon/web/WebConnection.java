package io.dunlin.daemon.web;

import io.dunlin.common.http.HttpHead;
import io.dunlin.common.http.HttpRequest;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/** One request and its response on a non-blocking channel. Confined to the thread of its {@link WebServer}. */
final class WebConnection {
    /** The limit is generous, because a browser also sends any cookies that it has stored for the same host. */
    private static final int MAX_HEAD_BYTES = 32 << 10;

    private static final int READ_BYTES = 4096;

    /** The JDK copies each write to direct memory, whose limit the application shares. */
    private static final int MAX_WRITE_BYTES = 64 << 10;

    private final SocketChannel channel;
    private final SelectionKey key;
    private final long deadlineNanos;
    private ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
    private final HttpHead head = new HttpHead(MAX_HEAD_BYTES);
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
     * @throws ProtocolException if the request is malformed, or has a body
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
        read(buffer.clear());
        for (int i = 0; i < buffer.position(); i++) {
            if (head.add(buffer.get(i) & 0xff)) {
                enter(Phase.WAITING_FOR_SITE, 0);
                HttpRequest request = head.request();
                if (request.bodyLength() > 0) {
                    throw new ProtocolException("expected a request without a body");
                }
                return Optional.of(request);
            }
        }
        return Optional.empty();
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
            buffer = ByteBuffer.allocate(READ_BYTES);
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
