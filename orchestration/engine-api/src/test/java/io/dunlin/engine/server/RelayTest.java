package io.dunlin.engine.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.engine.fixture.Connection;
import io.dunlin.engine.fixture.FakeEngine;
import io.dunlin.engine.fixture.Reply;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.proxy.HostEngine;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@SuppressWarnings("StringConcatToTextBlock") // the line ends of HTTP are clearer when spelled out
class RelayTest {
    private TestServer api;
    private FakeEngine engine;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        api = new TestServer(directory);
        engine = new FakeEngine(api.engineSocket());
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
        engine.close();
    }

    private static void write(SocketChannel connection, String text) throws IOException {
        Channels.newOutputStream(connection).write(text.getBytes(ISO_8859_1));
    }

    @Test
    void relaysRequestsOnOneConnectionWithTheirQueryHeadersAndBody() throws IOException {
        engine.router()
                .add(
                        "POST",
                        "/images/{name...}/push",
                        request -> Response.text(
                                        201,
                                        request.parameter("name")
                                                + request.header("X-Registry-Auth")
                                                + request.json().tree())
                                .withHeader("X-Engine", "yes"));
        try (Connection client = api.connect()) {
            for (int i = 0; i < 3; i++) {
                Reply reply = client.send("POST /v1.44/images/host:5000/a/b/push?tag=a%2Bb+c HTTP/1.1\r\n"
                                + "X-Registry-Auth: token\r\nContent-Length: 7\r\n\r\n{\"a\":1}")
                        .readReply();
                assertThat(reply).hasToString("201 host:5000/a/bOptional[token]{\"a\":1}");
                assertThat(reply.headers().get("X-Engine")).isEqualTo("yes");
            }
        }
        assertThat(engine.requests()).hasSize(3).allMatch(line -> line.endsWith("/push?tag=a%2Bb+c"));
    }

    @Test
    void passesABodyThatAHandlerHasRead() throws IOException {
        api.router()
                .add(
                        "POST",
                        "/containers/create",
                        request -> request.json().has("Image") ? Response.PASS : Response.empty(400));
        engine.router()
                .add(
                        "POST",
                        "/containers/create",
                        request -> Response.json(201, request.json().tree()));
        try (Connection client = api.connect()) {
            client.send("POST /containers/create HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"
                    + "9\r\n{\"Image\":\r\n4\r\n\"a\"}\r\n0\r\n\r\n");
            assertThat(client.readReply()).hasToString("201 {\"Image\":\"a\"}");
        }
    }

    @Test
    void findsATasksContainerByDockersNameForIt() throws IOException {
        String task = "a".repeat(25);
        var labels = Map.of("com.docker.swarm.service.name", "web", "com.docker.swarm.task.id", task);
        engine.router()
                .add(
                        "GET",
                        "/containers/json",
                        request -> Response.json(
                                200,
                                request.anyFilters().matchesLabels("label", labels)
                                        ? Json.array().add(Json.object().put("Id", "c1"))
                                        : Json.array()));
        api.post("/containers/web.1." + task + "/exec");
        api.delete("/containers/backup.1." + task + "?force=1");
        assertThat(engine.requests())
                .filteredOn(line -> !line.startsWith("GET"))
                .containsExactly("POST /containers/c1/exec", "DELETE /containers/backup.1." + task + "?force=1");
    }

    @Test
    void keepsTheLengthInTheAnswerToHead() throws IOException {
        engine.handleRaw("/containers/a/archive", (_, in, connection) -> {
            write(connection, "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n");
            in.awaitInput();
        });
        try (var client = new Connection(api.socket(), "HEAD")) {
            for (int i = 0; i < 2; i++) {
                Reply reply = client.send("HEAD /containers/a/archive HTTP/1.1\r\n\r\n")
                        .readReply();
                assertThat(reply.headers().get("Content-Length")).isEqualTo("5");
            }
        }
    }

    @Test
    void usesTheClosestVersionOfTheEngineAndNoticesAnUpgrade() throws IOException {
        engine.setVersions("1.12", "1.41");
        assertThat(HostEngine.advertisedVersion(api.engine().ping())).hasToString("1.44");
        api.get("/v1.44/a");
        api.get("/v1.30/b");
        api.get("/c");
        api.get("/v1.99/d").expect(400);
        engine.setVersions("1.44", "1.99");
        assertThat(HostEngine.advertisedVersion(api.engine().ping())).isEqualTo(ApiVersion.CURRENT);
        api.get("/v1.41/e");
        api.get("/v1.99/f");
        assertThat(engine.requests())
                .containsExactly("GET /v1.41/a", "GET /v1.30/b", "GET /c", "GET /v1.44/e", "GET /v1.99/f");
    }

    @Test
    void streamsALargeBodyInBothDirectionsAtOnce() throws Exception {
        engine.handleRaw("/build", (_, in, connection) -> {
            write(connection, "HTTP/1.1 200 OK\r\nContent-Length: " + (64 << 20) + "\r\n\r\n");
            in.body().transferTo(Channels.newOutputStream(connection));
        });
        try (Connection client = api.connect()) {
            client.send("POST /build HTTP/1.1\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n");
            assertThat(client.readHead().status().code()).isEqualTo(100);
            var upload = new FutureTask<>(() -> {
                var sent = new CRC32();
                var random = new Random(1);
                byte[] block = new byte[1 << 20];
                for (int i = 0; i < 64; i++) {
                    random.nextBytes(block);
                    sent.update(block);
                    client.send("100000\r\n").send(block).send(i < 63 ? "\r\n" : "");
                }
                return sent.getValue();
            });
            Thread.startVirtualThread(upload);
            client.readHead();
            var received = new CheckedInputStream(client.body(), new CRC32());
            assertThat(received.transferTo(OutputStream.nullOutputStream())).isEqualTo(64 << 20);
            assertThat(received.getChecksum().getValue()).isEqualTo(upload.get());
        }
    }

    @Test
    void relaysARefusalThatComesBeforeTheEndOfTheBody() throws IOException {
        engine.handleRaw("/build", (_, _, out) -> write(out, "HTTP/1.1 409 No\r\nContent-Length: 2\r\n\r\nno"));
        try (Connection client = api.connect()) {
            Reply reply = client.send("POST /build HTTP/1.1\r\nContent-Length: 9999999999\r\n\r\nstart")
                    .readReply();
            assertThat(reply).hasToString("409 no");
            assertThat(reply.headers().get("Connection")).isEqualTo("close");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp", "200 OK"})
    void aHijackedConnectionCarriesOutputAfterItsInputHasEnded(String status) throws IOException {
        engine.handleRaw("/exec/1/start", (head, in, connection) -> {
            String body = new String(in.body().readAllBytes(), ISO_8859_1);
            write(connection, "HTTP/1.1 " + status + "\r\n\r\n" + head.headers().get("Upgrade") + body);
            var input = new StringBuilder();
            for (ByteBuffer bytes; (bytes = in.readRaw()) != null; ) {
                input.append(ISO_8859_1.decode(bytes));
            }
            write(connection, " got " + input);
        });
        try (Connection client = api.connect()) {
            client.send("POST /exec/1/start HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n"
                    + "Content-Length: 2\r\n\r\n{}early\r\n\r\n");
            assertThat(client.readHead().status().code()).isEqualTo(Integer.parseInt(status.substring(0, 3)));
            client.send("late").shutdownOutput();
            assertThat(client.readToEnd()).isEqualTo("tcp{} got early\r\n\r\nlate");
        }
    }

    @Test
    void aHijackedConnectionCarriesInputAfterItsOutputHasEnded() throws Exception {
        var input = new CompletableFuture<String>();
        engine.handleRaw("/session", (_, _, connection) -> {
            write(connection, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: h2c\r\n\r\nbye");
            connection.shutdownOutput();
            input.complete(new String(Channels.newInputStream(connection).readAllBytes(), ISO_8859_1));
        });
        try (Connection client = api.connect()) {
            client.send("POST /session HTTP/1.1\r\nUpgrade: h2c\r\n\r\n").readHead();
            assertThat(client.readToEnd()).isEqualTo("bye");
            client.send("still here").shutdownOutput();
            assertThat(input.get()).isEqualTo("still here");
        }
    }

    @Test
    void noSpellingOfASwarmEndpointReachesTheEngine() throws IOException {
        for (String target : new String[] {
            "/swarm/unlock",
            "//services",
            "/v1.44//nodes/",
            "/%73ecrets",
            "/v1.44%2Fconfigs",
            "/v1.44.0/tasks",
            "/images/../services",
            "/./tasks",
            "/images/%2e%2e/swarm",
            "/v1.44/v1.44/services",
            "/v1/services",
            "http://docker/v1.44/services",
            "/services#a",
            "/services/a/b/c"
        }) {
            assertThat(api.send("PUT", target, "").status()).as(target).isIn(400, 404);
        }
        assertThatThrownBy(() -> api.engine().get(ApiVersion.CURRENT, "/services"))
                .isInstanceOf(AssertionError.class);
        assertThat(engine.requests()).isEmpty();
    }

    @Test
    void whatFollowsARefusedUpgradeIsRoutedAsARequest() throws IOException {
        engine.router()
                .add(
                        "POST",
                        "/a",
                        request -> Response.text(200, request.header("Upgrade").orElse("none")));
        try (Connection client = api.connect()) {
            client.send("POST /a HTTP/1.1\r\nUpgrade: tcp\r\n\r\nPOST /a HTTP/1.1\r\nUpgrade: h2c\r\n\r\n"
                    + "PUT /swarm/leave HTTP/1.1\r\n\r\n");
            assertThat(client.readReply()).hasToString("200 tcp");
            assertThat(client.readReply()).hasToString("200 none");
            client.readReply().expect(404);
        }
        assertThat(engine.requests()).containsExactly("POST /a", "POST /a");
    }

    @Test
    void theEngineLearnsThatTheClientHasGone() throws Exception {
        var ended = new CountDownLatch(1);
        engine.router()
                .add(
                        "GET",
                        "/logs",
                        _ -> Response.stream("text/plain", _ -> {
                            try {
                                new CountDownLatch(1).await();
                            } finally {
                                ended.countDown();
                            }
                        }));
        api.stream("/logs").close();
        ended.await();
    }

    @Test
    void anEngineThatFailsGivesAnErrorOrAnIncompleteAnswer() throws IOException {
        engine.handleRaw("/silent", (_, _, _) -> {});
        engine.handleRaw("/cut", (_, _, out) -> write(out, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"));
        assertThat(api.get("/silent").expect(502).message()).contains("engine did not answer");
        assertThatThrownBy(() -> api.get("/cut")).isInstanceOf(EOFException.class);
    }

    @Test
    void withoutAnEngineTheErrorSaysSoAndInspectContinues() throws IOException {
        engine.close();
        assertThat(api.engine().isPresent()).isFalse();
        assertThat(api.get("/v1.44/containers/json").expect(503).message())
                .contains("needs a container engine", api.engineSocket().toString());
        api.get("/v1.44/containers/web/json").expect(404);
        api.get("/v1.44/volumes/web").expect(404);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void aNodeIsNeverTakenForAnEngine(@TempDir Path otherDirectory) throws IOException {
        engine.close();
        Files.createSymbolicLink(api.engineSocket(), api.socket());
        assertThat(api.engine().socket()).isEmpty();
        assertThat(api.get("/containers/json").expect(503).message()).contains("own Engine API socket");

        try (var other = new TestServer(otherDirectory)) {
            Files.createSymbolicLink(other.engineSocket(), api.socket());
            assertThat(other.engine().isPresent()).isFalse();
            assertThat(other.get("/v1.44/containers/json").message()).contains("belongs to a Dunlin node");
        }
    }
}
