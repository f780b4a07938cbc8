package io.dunlin.daemon.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.common.http.HttpStatus;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.request.Operation;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.local.LineChannel;
import io.dunlin.node.local.LocalServer;
import io.dunlin.node.local.SocketFile;
import io.dunlin.node.local.SocketTakenException;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves the control API on a Unix domain socket that only the node's user can access. Each connection carries one
 * request, as a line of JSON or {@linkplain HttpFraming over HTTP}. Every failure is reported to the client as a JSON
 * error line:
 * <pre>{@code
 * {"ask":"trace","packets":10}    → one line of JSON for each reply
 * anything else                   → {"error":"…"}
 * }</pre>
 *
 * <p>A connection passes through these stages:
 * <ol>
 *   <li>It waits in the listen backlog until fewer than {@link #MAX_CONNECTIONS} connections are being served.
 *   <li>{@link ClientConnection} reads the request. A client that stalls here is disconnected if others are waiting.
 *   <li>The request's name is looked up in the {@link RouteTable}.
 *   <li>The request acquires a permit from a {@link ConcurrencyLimiter}. Queries have a separate limiter, so that
 *       {@code status} responds even while commands are waiting for a quorum.
 *   <li>The {@link Route} deserializes the JSON into a record and calls the handler, and the reply is sent.
 * </ol>
 */
public final class ControlServer implements AutoCloseable {
    static final int MAX_REQUEST_BYTES = 1 << 16;

    /**
     * The maximum number of concurrent connections. It bounds memory usage, because each connection buffers at most one
     * request and its headers.
     */
    static final int MAX_CONNECTIONS = 128;

    /** The maximum number of concurrent queries. It is low because the reply to a query can be several megabytes. */
    static final int MAX_QUERIES = 8;

    static final int MAX_COMMANDS = 32;

    /**
     * The maximum number of concurrent streaming requests. Further streaming requests are rejected rather than queued,
     * because a stream may never end.
     */
    static final int MAX_STREAMS = 32;

    /** The client I/O timeout. It applies to sending the request, and to reading each line of the response. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final SocketFile.Purpose PURPOSE = new SocketFile.Purpose(
            "control socket",
            "\"control\" in the configuration file, or XDG_RUNTIME_DIR",
            "another name or \"control\" path");

    private final ConcurrencyLimiter queries = new ConcurrencyLimiter(MAX_QUERIES);
    private final ConcurrencyLimiter commands = new ConcurrencyLimiter(MAX_COMMANDS);
    private final ConcurrencyLimiter streams = new ConcurrencyLimiter(MAX_STREAMS);
    private final LargeRequests largeRequests = new LargeRequests();
    private final ErrorLog errors = new ErrorLog("control socket");
    private volatile Routing routing;
    private @Nullable LocalServer server;

    /**
     * The current route table and the error message for requests that match no route.
     *
     * @param fallback the error message for an unknown request, or empty for a message that lists the known requests
     */
    private record Routing(RouteTable routes, String fallback) {
        String notFound(String name) {
            if (!fallback.isEmpty()) {
                return fallback;
            }
            return "unknown request \"" + OneLine.of(name) + "\": expected \"ask\" to be one of "
                    + routes.all().stream().map(Route::name).collect(Collectors.joining(", "));
        }
    }

    private ControlServer(RouteTable routes) {
        this.routing = new Routing(routes, "");
    }

    /**
     * Starts listening at {@code path}. A stale socket left behind by a terminated node is replaced.
     *
     * @throws BadInput if another node is listening at the path, or the path exists and is not a socket
     */
    public static ControlServer start(Supervisor supervisor, RouteTable routes, Path path) throws IOException {
        return start(supervisor, routes, path, TIMEOUT);
    }

    static ControlServer start(Supervisor supervisor, RouteTable routes, Path path, Duration timeout)
            throws IOException {
        var control = new ControlServer(routes);
        try {
            control.server = LocalServer.start(
                            supervisor,
                            "control",
                            path,
                            PURPOSE,
                            new SecureRandom(),
                            MAX_CONNECTIONS,
                            timeout,
                            control::serve)
                    .answerWithoutThread();
            return control;
        } catch (SocketTakenException e) {
            throw new BadInput(e);
        }
    }

    /**
     * Replaces the route table.
     *
     * @param fallback the error message for an unknown request, or empty for a message that lists the known requests
     */
    void setRoutes(RouteTable routes, String fallback) {
        routing = new Routing(routes, fallback);
    }

    /**
     * Executes a query in-process, without going through the socket.
     *
     * @throws BadInput if no route is currently registered for the query
     */
    <R> R query(Request<R> request) throws IOException {
        Routing current = routing;
        String name = RequestCodec.operation(request.getClass()).name();
        Route route = current.routes()
                .find(name)
                .filter(found -> found.kind() == Operation.Kind.QUERY)
                .orElseThrow(() -> new BadInput(current.notFound(name)));
        var replies = new ArrayList<Object>();
        route.handler().handle(RequestCodec.encode(request)).sendTo(new Response.Client() {
            @Override
            public void send(Object value) {
                replies.add(value);
            }

            @Override
            public void awaitDisconnect() {}
        });
        return request.replyType().cast(replies.getFirst());
    }

    /** Returns one message for each internal error that has recently been recurring. */
    List<String> recentErrors() {
        return errors.current().entrySet().stream()
                .map(error -> error.getKey() + ": " + error.getValue())
                .toList();
    }

    private void serve(LocalServer server, SocketChannel channel) throws IOException {
        try (var lines = new LineChannel(channel, MAX_REQUEST_BYTES);
                var client = new ClientConnection(server, channel, lines, largeRequests)) {
            String activity = "reading a control request";
            try {
                Optional<JsonNode> request = client.read();
                if (request.isEmpty()) {
                    return;
                }
                String name = request.get().path(RequestCodec.OPERATION_FIELD).asText();
                Routing current = routing;
                Optional<Route> route = current.routes().find(name);
                if (route.isEmpty()) {
                    client.sendError(HttpStatus.NOT_FOUND, current.notFound(name));
                    return;
                }
                activity = "control request " + name;
                dispatch(server, channel, client, route.get(), request.get());
            } catch (BadInput | IllegalArgumentException e) {
                client.sendError(HttpStatus.BAD_REQUEST, OneLine.of(e));
            } catch (IOException e) {
                client.sendError(
                        HttpStatus.INTERNAL_SERVER_ERROR,
                        OneLine.of(e)); // If the client has disconnected, sending the error fails as well.
            } catch (RuntimeException | VirtualMachineError e) {
                // Each request gets a reply, so that a client can tell a failure from a daemon that has stopped.
                errors.record(activity, e);
                client.sendError(
                        HttpStatus.INTERNAL_SERVER_ERROR,
                        "internal error (see the node's log): " + OneLine.of(e.toString()));
            }
        }
    }

    private void dispatch(
            LocalServer server, SocketChannel channel, ClientConnection client, Route route, JsonNode request)
            throws IOException {
        if (route.kind() != Operation.Kind.QUERY && client.isReadOnly()) {
            throw new BadInput("request " + route.name() + " cannot be sent with GET: use POST");
        }
        if (route.kind() != Operation.Kind.QUERY && server.isShortOfThreads()) {
            client.sendError(
                    HttpStatus.SERVICE_UNAVAILABLE,
                    "the node cannot start a thread for this request: raise its limit on processes, or free memory");
            return;
        }
        ConcurrencyLimiter lane = switch (route.kind()) {
            case QUERY -> queries;
            case COMMAND -> commands;
            case STREAM -> streams;
        };
        if (route.kind() != Operation.Kind.STREAM) {
            lane.acquire(server, channel);
        } else if (!lane.tryAcquire(channel)) {
            client.sendError(
                    HttpStatus.SERVICE_UNAVAILABLE,
                    MAX_STREAMS
                            + " streaming commands, such as trace and forward, are already running: stop one of them");
            return;
        }
        try {
            // Look up the route again, because the node may have been restarted while the request was queued.
            routing.routes()
                    .find(route.name())
                    .orElse(route)
                    .handler()
                    .handle(request)
                    .sendTo(client);
        } finally {
            lane.release(channel);
        }
    }

    @Override
    public void close() throws IOException {
        if (server != null) {
            server.close();
        }
    }
}
