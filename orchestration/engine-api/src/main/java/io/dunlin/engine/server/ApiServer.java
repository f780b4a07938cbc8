package io.dunlin.engine.server;

import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Handler;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.RequestTarget;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.engine.proxy.OlderEngine;
import io.dunlin.engine.proxy.TaskContainerNames;
import io.dunlin.engine.wire.MalformedMessageException;
import io.dunlin.node.background.Limits;
import io.dunlin.node.local.LocalServer;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Serves HTTP/1.1 connections, each on its own thread. For every request it
 *
 * <ol>
 *   <li>reads the head, and checks the target and the API version;
 *   <li>calls the handler, which may read a body of limited size;
 *   <li>sends the handler's answer or stream, or {@linkplain Relay relays} the request to the host's engine.
 * </ol>
 *
 * <p>As with Docker, a client may be idle or slow for as long as it likes, unless that keeps another one waiting: a
 * stalled connection is closed when connections or {@linkplain MemoryBudget memory} run out. {@linkplain LongRequests
 * Long requests} cannot take all connections.
 */
public final class ApiServer implements LocalServer.Service, AutoCloseable {
    /** The limit on connections, of which {@link LongRequests#LIMIT} may be streams. */
    public static final int MAX_CONNECTIONS = LongRequests.LIMIT + 256;

    private final Handler handler;
    private final HostEngine engine;
    private final Failures failures;
    private final Supplier<Optional<Limits>> limits;
    private final MemoryBudget memory = new MemoryBudget();
    private final LongRequests longRequests = new LongRequests();

    /** Creates a server. It outlives the node, so it asks for the limits of the current one, if any. */
    public ApiServer(Handler handler, HostEngine engine, Consumer<String> log, Supplier<Optional<Limits>> limits) {
        this.handler = handler;
        this.engine = engine;
        this.limits = limits;
        this.failures = new Failures(log);
    }

    @Override
    public void serve(LocalServer server, SocketChannel channel) throws IOException {
        try (MemoryBudget.Account account = memory.open(() -> server.closeIfStalled(channel))) {
            var client = new Client(server, channel, account);
            while (client.isReusable()) {
                serveRequest(client, account);
                account.release();
            }
            client.linger();
        } catch (RuntimeException e) {
            failures.report("a connection", e);
        }
    }

    private void serveRequest(Client client, MemoryBudget.Account account) throws IOException {
        HttpRequest head;
        Request request;
        try {
            head = client.readHead();
            if (head == null) {
                return;
            }
            request = new Request(head.method().name(), RequestTarget.parse(head.uri()), head.headers(), client::body);
        } catch (MalformedMessageException | ApiException e) {
            client.closeAfterAnswer();
            client.send(failures.toResponse("a request", e));
            return;
        }
        Response response;
        try {
            check(request);
            request = OlderEngine.adapt(TaskContainerNames.resolve(request, engine), engine);
            response = answer(request, account);
        } catch (IOException | RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
            response = failures.toResponse(describe(request), e);
        }
        switch (response) {
            case Response.Complete complete -> client.send(complete);
            case Response.Streamed streamed -> stream(client, request, streamed);
            case Response.Pass _ -> relay(client, head, request);
        }
    }

    private Response answer(Request request, MemoryBudget.Account account) throws IOException {
        boolean isRead = request.method().equals("GET");
        if (isRead) {
            account.awaitRoom();
        }
        Response response = handler.handle(request);
        if (response instanceof Response.Complete complete) {
            // The answer to a change is sent in any case, since the change has been made.
            account.charge(complete.body().length, isRead);
        }
        return response;
    }

    private void check(Request request) {
        if (request.header(HostEngine.FORWARDED_HEADER).isPresent()) {
            throw new ApiException(508, "this socket belongs to a Dunlin node: expected that of Docker Engine");
        }
        checkVersion(request.version());
    }

    /** Refuses versions in Docker's words, from which some clients learn the version to use. */
    private void checkVersion(ApiVersion version) {
        if (version.compareTo(ApiVersion.MINIMUM) < 0) {
            throw ApiException.badRequest("client version " + version + " is too old. Minimum supported API version is "
                    + ApiVersion.MINIMUM + ", please upgrade your client to a newer version");
        }
        if (version.compareTo(ApiVersion.CURRENT) > 0 && !engine.supports(version)) {
            throw ApiException.badRequest("client version " + version + " is too new. Maximum supported API version is "
                    + ApiVersion.CURRENT);
        }
    }

    private void stream(Client client, Request request, Response.Streamed response) throws IOException {
        var stream = new ResponseStream(client, response);
        try (LongRequests.Slot slot = longRequests.enter()) {
            if (slot == null) {
                stream.abandon();
                refuseLongRequest(client);
            } else {
                stream.send(slot);
            }
        } catch (RuntimeException e) {
            failures.report(describe(request), e);
            client.closeAfterAnswer();
        }
    }

    private void relay(Client client, HttpRequest head, Request request) throws IOException {
        try (LongRequests.Slot slot = longRequests.enter()) {
            if (slot == null) {
                refuseLongRequest(client);
            } else {
                byte[] body = client.hasBufferedBody() ? request.body() : null;
                new Relay(client, head, request.target(), body, slot).run(engine);
            }
        }
    }

    private void refuseLongRequest(Client client) throws IOException {
        String detail = "at most " + LongRequests.LIMIT + " streams and requests to the host's engine may be open, so"
                + " further ones get status 429: stop the client that leaves them open";
        limits.get().ifPresent(node -> node.of("Engine API streams", detail).refused());
        client.send(LongRequests.refusal());
    }

    /** Leaves out the query, which may hold a secret. */
    private static String describe(Request request) {
        return request.method() + " " + request.target().path();
    }

    /** Ends the long requests. Closing the connections is up to their {@link LocalServer}. */
    @Override
    public void close() {
        longRequests.close();
    }
}
