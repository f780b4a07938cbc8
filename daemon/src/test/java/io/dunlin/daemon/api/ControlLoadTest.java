package io.dunlin.daemon.api;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.Operation;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The control server with many clients, slow clients and failing requests. */
@Timeout(60)
@Tag("slow")
class ControlLoadTest {
    private static final String OK = "{\"ok\":true}\n";
    private static final Response DONE = Response.of(Map.of("ok", true));

    private final List<SocketChannel> clients = new ArrayList<>();
    private final AtomicInteger entered = new AtomicInteger();
    private final CompletableFuture<Boolean> quorum = new CompletableFuture<>();

    @TempDir
    private Path directory;

    private ControlServer server;

    @BeforeEach
    void start() throws IOException {
        var routes = RouteTable.of(
                new Route("status", Operation.Kind.QUERY, _ -> DONE),
                new Route("large", Operation.Kind.QUERY, _ -> {
                    entered.incrementAndGet();
                    return Response.of("x".repeat(1 << 20));
                }),
                new Route("cni", Operation.Kind.COMMAND, _ -> {
                    entered.incrementAndGet();
                    quorum.join();
                    return DONE;
                }),
                new Route("follow", Operation.Kind.STREAM, _ -> client -> {
                    entered.incrementAndGet();
                    client.awaitDisconnect();
                }),
                new Route(
                        "overflow",
                        Operation.Kind.COMMAND,
                        _ -> Response.of(Math.addExact(Long.MAX_VALUE, 1L + entered.get()))),
                new Route("path", Operation.Kind.COMMAND, _ -> Response.of(Path.of("a\0b"))),
                new Route("late", Operation.Kind.COMMAND, _ -> client -> {
                    client.send(1);
                    throw new UnsupportedOperationException("halfway");
                }));
        // With this timeout, only eviction can make room within a test's time.
        server = ControlServer.start(Supervisor.standalone(), routes, directory.resolve("s"), Duration.ofHours(1));
    }

    @AfterEach
    void stop() throws IOException {
        quorum.complete(true);
        for (SocketChannel client : clients) {
            client.close();
        }
        server.close();
    }

    /** Connects without blocking, as curl does: that fails at once if the backlog is full. */
    private SocketChannel send(String text) throws IOException {
        var client = SocketChannel.open(StandardProtocolFamily.UNIX);
        clients.add(client);
        client.configureBlocking(false);
        assertThat(client.connect(UnixDomainSocketAddress.of(directory.resolve("s"))))
                .isTrue();
        client.configureBlocking(true);
        client.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
        return client;
    }

    private SocketChannel ask(String name) throws IOException {
        return send("{\"ask\":\"" + name + "\"}\n");
    }

    private static String answer(SocketChannel client) throws IOException {
        return new String(Channels.newInputStream(client).readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void callsBeyondTheLimitsQueueAndAllSucceed() throws IOException {
        var calls = new ArrayList<SocketChannel>();
        for (int i = 0; i < ControlServer.MAX_CONNECTIONS + 100; i++) {
            calls.add(send("POST /v1/cni HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}"));
        }
        await(() -> entered.get() >= ControlServer.MAX_COMMANDS);
        assertThat(entered).hasValue(ControlServer.MAX_COMMANDS);

        quorum.complete(true);
        for (SocketChannel call : calls) {
            assertThat(answer(call)).startsWith("HTTP/1.1 200").endsWith(OK);
        }
    }

    @Test
    void queriesAreAnsweredWhileChangesAreBlocked() throws IOException {
        for (int i = 0; i < 2 * ControlServer.MAX_COMMANDS; i++) {
            ask("cni");
        }
        await(() -> entered.get() == ControlServer.MAX_COMMANDS);

        assertThat(answer(ask("status"))).isEqualTo(OK);
    }

    @Test
    void idleClientsAndPartialRequestsAreEvicted() throws IOException {
        for (int i = 0; i < ControlServer.MAX_CONNECTIONS + 20; i++) {
            send(List.of("", "{\"ask\"", "GET /v1/status HTTP/1.1\r\n").get(i % 3));
        }

        assertThat(answer(ask("status"))).isEqualTo(OK);
    }

    @Test
    void clientsThatDoNotReadTheirResponsesAreEvicted() throws IOException {
        for (int i = 0; i < ControlServer.MAX_QUERIES; i++) {
            ask("large");
        }
        await(() -> entered.get() == ControlServer.MAX_QUERIES);

        assertThat(answer(ask("status"))).isEqualTo(OK);
    }

    @Test
    void streamsHaveALimitOfTheirOwn() throws IOException {
        for (int i = 0; i < ControlServer.MAX_STREAMS; i++) {
            ask("follow");
        }
        await(() -> entered.get() == ControlServer.MAX_STREAMS);

        assertThat(answer(ask("follow"))).contains("are already running");
        assertThat(answer(ask("status"))).isEqualTo(OK);
    }

    @Test
    void everyFailureIsAnsweredAndARepeatedInternalErrorStaysVisible() throws IOException {
        assertThat(answer(ask("path"))).startsWith("{\"error\":\"Nul character not allowed");
        assertThat(answer(ask("late")))
                .startsWith("1\n{\"error\":\"internal error")
                .contains("halfway");
        assertThat(answer(ask("overflow"))).startsWith("{\"error\":\"internal error");
        assertThat(answer(send("POST /v1/overflow HTTP/1.1\r\n\r\n"))).startsWith("HTTP/1.1 500");
        assertThat(server.recentErrors()).singleElement().asString().contains("overflow", "ArithmeticException");

        SocketChannel cutOff = send("POST /v1/status HTTP/1.1\r\nContent-Length: 9\r\n\r\n{");
        cutOff.shutdownOutput();
        assertThat(answer(cutOff)).contains("the connection was closed in the middle of a request");
    }

    @Test
    void aSyntaxErrorIsLocatedButNotQuoted() throws IOException {
        assertThat(answer(send("{\"environment\":[hunter2]}\n")))
                .contains("not JSON", "column")
                .doesNotContain("hunter2");
    }

    @Test
    void anOversizedRequestIsRefusedAlsoWhileTheClientIsStillSending() throws IOException {
        var request = JsonNodeFactory.instance.objectNode().put("ask", "status").put("x", "x".repeat(2 << 20));
        try (var client = ControlClient.connect(directory.resolve("s"))) {
            assertThatThrownBy(() -> client.sendJson(request))
                    .isInstanceOf(BadInput.class)
                    .hasMessageContaining("the request is too large: the maximum is 65536 bytes");
        }
        String body = request.toString();
        assertThat(answer(send("POST /v1/status HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)))
                .startsWith("HTTP/1.1 400")
                .contains("the request is too large");
    }

    @Test
    void aLargeRequestMayNotConsistOfTinyValues() throws IOException {
        assertThat(answer(send("{\"ask\":\"create-service\",\"x\":[" + "{},".repeat(40_000) + "{}]}\n")))
                .contains("the request exceeds a limit", "65536");
    }
}
