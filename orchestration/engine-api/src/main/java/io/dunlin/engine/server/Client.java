package io.dunlin.engine.server;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.common.threads.Deadline;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.wire.MessageReader;
import io.dunlin.engine.wire.MessageWriter;
import io.dunlin.node.local.LocalServer;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection, and the state of its current request. It belongs to the connection's thread, which can {@link
 * #readInBackground hand the reading side over} to a second thread.
 */
final class Client {
    /** The limit on a body that a handler reads. A config of 1 MB fits, in Base64. */
    static final int MAX_BODY_BYTES = 2 << 20;

    /** The memory that the text of a request takes while it is read and parsed, as a multiple of its size. */
    private static final int EXPANSION = 4;

    /** A tree of tiny JSON values is far larger than its text, until the parser's limit on tokens is reached. */
    private static final int TREE_EXPANSION = 100;

    private static final int MAX_TREE_BYTES = 4 << 20;

    /** A head or body up to this size is not charged to the budget, so ordinary requests never wait for memory. */
    private static final int SMALL_BYTES = 8 * 1024;

    private static final Duration LINGER = Duration.ofSeconds(1);

    private final LocalServer server;
    private final SocketChannel channel;
    private final MemoryBudget.Account account;
    private final MessageReader reader;
    private final MessageWriter writer;

    private @Nullable Thread background;
    private boolean isReusable = true;
    private boolean isReadingHead;
    private long headBytes;
    private @Nullable HttpRequest head;
    private byte @Nullable [] body;

    Client(LocalServer server, SocketChannel channel, MemoryBudget.Account account) {
        this.server = server;
        this.channel = channel;
        this.account = account;
        this.reader = MessageReader.ofRequests(new MeteredInput());
        this.writer = new MessageWriter(channel);
    }

    /** Reads the head of the next request, or returns null if the client has closed the connection. */
    @Nullable
    HttpRequest readHead() throws IOException {
        head = null;
        body = null;
        HttpRequest next = server.withTimeout(channel, () -> {
                    awaitBackground();
                    headBytes = 0;
                    isReadingHead = true;
                    try {
                        return Optional.ofNullable((HttpRequest) reader.readHead());
                    } finally {
                        isReadingHead = false;
                    }
                })
                .orElse(null);
        head = next;
        // The decoder keeps the memory of a large head for as long as the connection is open.
        isReusable = next != null && isHttp11() && HttpUtil.isKeepAlive(next) && headBytes <= SMALL_BYTES;
        if (next != null) {
            checkFraming(next);
        }
        return next;
    }

    private void checkFraming(HttpRequest request) {
        if (request.protocolVersion().majorVersion() != 1) {
            throw ApiException.badRequest("unsupported protocol " + request.protocolVersion() + ": expected HTTP/1.1");
        }
        List<String> encodings = request.headers().getAll("Transfer-Encoding");
        if (!encodings.isEmpty()
                && !(isHttp11() && encodings.size() == 1 && encodings.getFirst().equalsIgnoreCase("chunked"))) {
            throw ApiException.badRequest("unsupported Transfer-Encoding: expected chunked, with HTTP/1.1");
        }
    }

    boolean isHttp11() {
        return head != null && head.protocolVersion().equals(HttpVersion.HTTP_1_1);
    }

    /** Returns the whole body of the request, and reads it on the first call. */
    byte[] body() throws IOException {
        if (body == null) {
            body = head == null || !reader.isInBody() ? new byte[0] : readBody(HttpUtil.getContentLength(head, -1L));
        }
        return body;
    }

    /** Returns whether a handler has read the body. */
    boolean hasBufferedBody() {
        return body != null;
    }

    private byte[] readBody(long length) throws IOException {
        checkBodySize(length);
        if (length > SMALL_BYTES) {
            account.reserve(memoryFor(length));
        }
        sendContinue();
        InputStream in = reader.body();
        if (length >= 0) {
            return server.withTimeout(channel, in::readAllBytes);
        }
        byte[] start = server.withTimeout(channel, () -> in.readNBytes(SMALL_BYTES));
        if (start.length < SMALL_BYTES) {
            return start;
        }
        account.reserve(memoryFor(MAX_BODY_BYTES));
        byte[] rest = server.withTimeout(channel, () -> in.readNBytes(MAX_BODY_BYTES + 1 - start.length));
        checkBodySize(start.length + rest.length);
        byte[] all = Arrays.copyOf(start, start.length + rest.length);
        System.arraycopy(rest, 0, all, start.length, rest.length);
        account.refund(memoryFor(MAX_BODY_BYTES) - memoryFor(all.length));
        return all;
    }

    private static long memoryFor(long bodyLength) {
        return bodyLength * EXPANSION + Math.min(bodyLength * TREE_EXPANSION, MAX_TREE_BYTES);
    }

    private static void checkBodySize(long length) {
        if (length > MAX_BODY_BYTES) {
            throw new ApiException(413, "the request body is too large: expected at most " + MAX_BODY_BYTES + " bytes");
        }
    }

    /** Asks for the body if the client waits to be asked. */
    void sendContinue() throws IOException {
        if (head != null && reader.isInBody() && HttpUtil.is100ContinueExpected(head)) {
            server.withTimeout(channel, () -> {
                writer.writeResponse(HttpResponseStatus.CONTINUE, new DefaultHttpHeaders());
                return true;
            });
        }
    }

    /** Sends a complete answer. */
    void send(Response.Complete response) throws IOException {
        HttpHeaders headers = new DefaultHttpHeaders();
        response.headers().forEach(headers::set);
        if (response.status() != 204 && response.status() != 304) {
            headers.set("Content-Length", response.body().length);
        }
        server.withTimeout(channel, () -> {
            sendHead(HttpResponseStatus.valueOf(response.status()), headers);
            if (head == null || !head.method().equals(HttpMethod.HEAD)) {
                writer.write(ByteBuffer.wrap(response.body()));
            }
            return true;
        });
    }

    /** Sends the head of an answer, whose body the caller sends with the {@link #writer}. */
    void sendHead(HttpResponseStatus status, HttpHeaders headers) throws IOException {
        if (background == null && reader.isInBody()) {
            isReusable = false; // the rest of the request may be of any size
        }
        if (!isReusable && !headers.contains("Connection")) {
            headers.set("Connection", "close");
        }
        writer.writeResponse(status, headers);
    }

    MessageReader reader() {
        return reader;
    }

    MessageWriter writer() {
        return writer;
    }

    SocketChannel channel() {
        return channel;
    }

    /**
     * Starts a thread that has the reader to itself until it ends. A blocked read cannot be cancelled without closing
     * the connection, so the thread may outlive the request; it must end when input or the end of the stream arrives.
     */
    void readInBackground(Runnable task) {
        background = BlockingThreads.builder().name("engine-api-input").start(task);
    }

    void awaitBackground() throws InterruptedIOException {
        try {
            if (background != null) {
                background.join();
                background = null;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the connection is being closed");
        }
    }

    boolean isReusable() {
        return isReusable;
    }

    void closeAfterAnswer() {
        isReusable = false;
    }

    /**
     * Ends the output, and discards input for a moment. A client that is still sending would otherwise see a broken pipe
     * instead of the answer.
     */
    void linger() throws IOException {
        channel.shutdownOutput();
        var deadline = new Deadline(LINGER, channel);
        try {
            awaitBackground();
            while (reader.readRaw() != null) {
                // The input is discarded.
            }
        } finally {
            deadline.cancel();
        }
    }

    /** Charges a large head to the budget while it arrives. */
    private final class MeteredInput implements ReadableByteChannel {
        @Override
        public int read(ByteBuffer target) throws IOException {
            int count = channel.read(target);
            if (isReadingHead && count > 0) {
                headBytes += count;
                if (headBytes > SMALL_BYTES) {
                    account.reserve((long) count * EXPANSION);
                }
            }
            return count;
        }

        @Override
        public boolean isOpen() {
            return channel.isOpen();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
