package io.dunlin.daemon.api.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.daemon.api.reply.StreamReply;
import io.dunlin.daemon.api.request.EndpointRequests.ForwardPort;
import io.dunlin.daemon.api.request.NodeRequests.GetStats;
import io.dunlin.daemon.api.request.NodeRequests.TracePackets;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.daemon.api.spec.FlowSelection;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends requests to a running node through its control socket. A request that the node rejects causes a {@link BadInput}.
 *
 * <pre>{@code
 * try (var client = ControlClient.connect(socket)) {
 *     StatusReply status = client.send(new GetStatus());
 * }
 * }</pre>
 *
 * <p>Not thread-safe, except that any thread may call {@link #close} to abort a request.
 */
public final class ControlClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The delay before the user is notified that a request is still in progress. */
    private static final Duration NOTICE_DELAY = Duration.ofSeconds(2);

    private final Path path;
    private final Duration noticeDelay;
    private final Duration timeout;
    private volatile ControlConnection connection;
    private boolean isConnectionUsed;

    ControlClient(Path path, Duration noticeDelay, Duration timeout) throws IOException {
        this.path = path;
        this.noticeDelay = noticeDelay;
        this.timeout = timeout;
        this.connection = ControlConnection.open(path);
    }

    /**
     * Connects to the node that listens at {@code path}.
     *
     * @throws BadInput if no node listens there, or the socket belongs to another user
     */
    public static ControlClient connect(Path path) throws IOException {
        return new ControlClient(path, NOTICE_DELAY, TIMEOUT);
    }

    /** Sends a request, and waits up to 10 seconds for the reply. */
    public <R> R send(Request<R> request) throws IOException {
        try {
            return exchange(RequestCodec.encode(request), request.replyType(), timeout, this::abort);
        } catch (AsynchronousCloseException e) {
            throw new IOException("the node did not respond within " + timeout.toSeconds() + " s", e);
        }
    }

    /** Sends a request, and waits for the reply without a timeout. */
    public <R> R sendAndWait(Request<R> request) throws IOException {
        return sendAndWait(request, () -> {});
    }

    /**
     * Sends a request, and waits for the reply without a timeout. Use this method for requests that depend on other
     * nodes, because a client-side timeout would not cancel them.
     *
     * @param onDelay called once, on another thread, if the reply takes more than 2 seconds
     */
    public <R> R sendAndWait(Request<R> request, Runnable onDelay) throws IOException {
        return exchange(RequestCodec.encode(request), request.replyType(), noticeDelay, onDelay);
    }

    /** Sends arbitrary JSON as a request, and waits for the reply without a timeout. */
    public JsonNode sendJson(JsonNode request) throws IOException {
        return exchange(request, JsonNode.class, noticeDelay, () -> {});
    }

    /**
     * Traces the next {@code packets} packets, and passes one line per packet to {@code lines} as it arrives. Returns
     * after the last packet, or when {@code lines} returns false.
     *
     * @param filter valid filters
     */
    public void trace(int packets, FlowSelection filter, Predicate<String> lines) throws IOException {
        write(RequestCodec.encode(TracePackets.of(packets, filter)));
        StreamReply reply = nextMessage();
        while (reply.end() == null && lines.test(String.valueOf(reply.line()))) {
            reply = nextTraced();
        }
    }

    /** The node drops a slow reader without a message. While it is up, it has no other reason to disconnect. */
    private StreamReply nextTraced() throws IOException {
        try {
            return nextMessage();
        } catch (IOException e) {
            if (e instanceof ClosedChannelException || !isNodeUp()) {
                throw e;
            }
            throw new IOException(
                    "the node ended the trace, because its output was read too slowly: write it to a file", e);
        }
    }

    private boolean isNodeUp() {
        try {
            var _ = exchange(RequestCodec.encode(new GetStats()), JsonNode.class, timeout, this::abort);
            return true;
        } catch (IOException | BadInput _) {
            return false;
        }
    }

    /**
     * Forwards a port, blocking until the node stops or this client is closed. This method never returns normally: it
     * throws an exception in both cases.
     *
     * @param onStart receives the node's listen address or socket path, and the network name
     * @param failures receives a message for each failed connection
     */
    public void forward(ForwardPort request, BiConsumer<String, String> onStart, Consumer<String> failures)
            throws IOException {
        write(RequestCodec.encode(request));
        StreamReply first = nextMessage();
        onStart.accept(String.valueOf(first.listens()), String.valueOf(first.network()));
        while (true) {
            failures.accept(String.valueOf(nextMessage().line()));
        }
    }

    private StreamReply nextMessage() throws IOException {
        return connection.read(StreamReply.class);
    }

    private <R> R exchange(JsonNode request, Class<R> replyType, Duration delay, Runnable onDelay) throws IOException {
        Thread timer = BlockingThreads.builder().start(() -> {
            try {
                Thread.sleep(delay);
            } catch (InterruptedException e) {
                return; // The reply arrived in time.
            }
            onDelay.run();
        });
        try {
            write(request);
            return connection.read(replyType);
        } finally {
            timer.interrupt();
        }
    }

    private void write(JsonNode request) throws IOException {
        String line = request.toString();
        if (isConnectionUsed) { // Each connection carries only one request.
            reconnect();
        }
        isConnectionUsed = true;
        try {
            connection.write(line);
        } catch (ClosedChannelException e) {
            throw e; // This client was closed, or the request timed out.
        } catch (IOException _) {
            // The node closes a connection that stays idle for 5 seconds, and on a busy host loading Jackson can take
            // that long. The node has not received the request, so it is safe to send it again.
            reconnect();
            connection.write(line);
        }
    }

    private void reconnect() throws IOException {
        connection.close();
        connection = ControlConnection.open(path);
    }

    private void abort() {
        try {
            connection.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
