package io.dunlin.engine.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.engine.fixture.Connection;
import io.dunlin.engine.fixture.Reply;
import io.dunlin.engine.http.Response;
import io.dunlin.swarm.SwarmException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(120)
@SuppressWarnings("StringConcatToTextBlock") // the line ends of HTTP are clearer when spelled out
class ApiServerTest {
    private static final String POST = "POST /echo HTTP/1.1\r\n";
    private static final String CHUNKED = POST + "Transfer-Encoding: chunked\r\n\r\n";

    private final List<Connection> held = new ArrayList<>();
    private final Semaphore endedStreams = new Semaphore(0);
    private TestServer api;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        api = new TestServer(directory);
        api.router()
                .add(
                        "GET",
                        "/version",
                        request -> Response.text(200, request.version().toString()))
                .add("HEAD", "/version", _ -> Response.text(200, "not sent"))
                .add(
                        "POST",
                        "/echo",
                        request -> Response.text(200, request.json().string("Text")))
                .add("GET", "/line", _ -> Response.stream("text/plain", out -> out.write("line\n".getBytes(UTF_8))))
                .add(
                        "GET",
                        "/endless",
                        _ -> Response.stream("text/plain", _ -> {
                            try {
                                new CountDownLatch(1).await();
                            } finally {
                                endedStreams.release();
                            }
                        }));
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
        for (Connection connection : held) {
            connection.close();
        }
    }

    private Connection hold(Connection connection) {
        held.add(connection);
        return connection;
    }

    private static String withBody(String body) {
        return POST + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    @Test
    void oneConnectionCarriesRequestsAndStreamsInOrder() throws IOException {
        Connection client = hold(api.connect());
        assertThat(client.send("GET /line HTTP/1.1\r\n\r\n").readReply()).hasToString("200 line");
        client.send(withBody("{\"text\":\"a\"}") + "GET /line HTTP/1.1\r\n\r\n" + CHUNKED
                + "8\r\n{\"Text\":\r\n4\r\n\"b\"}\r\n0\r\n\r\nHEAD /version HTTP/1.1\r\nConnection: close\r\n\r\n");
        assertThat(client.readReply()).hasToString("200 a");
        assertThat(client.readReply()).hasToString("200 line");
        assertThat(client.readReply()).hasToString("200 b");
        assertThat(client.readToEnd()).startsWith("HTTP/1.1 200 OK\r\n").endsWith("Connection: close\r\n\r\n");
    }

    @Test
    void anOldClientGetsAStreamWithoutChunks() throws IOException {
        assertThat(hold(api.connect()).send("GET /line HTTP/1.0\r\n\r\n").readToEnd())
                .endsWith("\r\n\r\nline\n");
    }

    @Test
    void aClientThatWaitsIsAskedForItsBody() throws IOException {
        Connection client = hold(api.connect()).send(POST + "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n");
        client.readReply().expect(100);
        client.send("{}").readReply().expect(200);
    }

    @Test
    void versionsFromTheFirstWithSwarmModeToTheCurrentAreServed() throws IOException {
        assertThat(api.get("/v1.24/version")).hasToString("200 1.24");
        assertThat(api.get("/v" + ApiVersion.CURRENT + "/version")).hasToString("200 " + ApiVersion.CURRENT);
        assertThat(api.get("/version")).hasToString("200 " + ApiVersion.CURRENT);
        assertThat(api.get("/v1.9/version").expect(400).message()).startsWith("client version 1.9 is too old");
        assertThat(api.get("/v1.100/version").expect(400).message())
                .isEqualTo("client version 1.100 is too new. Maximum supported API version is " + ApiVersion.CURRENT);
    }

    static Stream<Arguments> badRequests() {
        return Stream.of(
                bad("no HTTP", 400, "hunter2\r\n\r\n"),
                bad("HTTP/2", 400, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
                bad("escape", 400, "GET /version?a=hunter2%zz HTTP/1.1\r\n\r\n"),
                bad("header", 400, POST + "hunter2\r\n\r\n"),
                bad("long line", 414, "GET /" + "a".repeat(1_100_000)),
                bad("long header", 431, POST + "A: " + "a".repeat(70_000)),
                bad("many headers", 431, POST + "A: a\r\n".repeat(300)),
                bad("two lengths", 400, POST + "Content-Length: 1\r\nContent-Length: 2\r\n\r\n{}"),
                bad("negative length", 400, POST + "Content-Length: -2\r\n\r\n"),
                bad("encoding", 400, POST + "Transfer-Encoding: gzip\r\n\r\n"),
                bad("chunk size", 400, CHUNKED + "hunter2\r\n"),
                bad("long chunk extension", 400, CHUNKED + "1;" + "a".repeat(30_000)),
                bad("long trailers", 400, CHUNKED + "0\r\n" + ("A: " + "a".repeat(300) + "\r\n").repeat(100)),
                bad("announced size", 413, POST + "Content-Length: 99999999999\r\n\r\n"),
                bad("actual size", 413, CHUNKED + "7fffff\r\n" + " ".repeat(Client.MAX_BODY_BYTES + 1)),
                bad("no JSON", 400, withBody("{\"Text\":hunter2}")),
                bad("wrong type", 400, withBody("{\"Text\":[\"hunter2\"]}")),
                bad("no object", 400, withBody("\"hunter2\"")),
                bad("deep", 400, withBody("{\"a\":".repeat(100_000))),
                bad("wide", 400, withBody("{\"a\":[" + "{},".repeat(100_000) + "{}]}")),
                bad("long number", 400, withBody("{\"a\":" + "9".repeat(1_000_000) + "}")));
    }

    private static Arguments bad(String name, int status, String request) {
        return Arguments.of(Named.of(name, request), status);
    }

    /** The client keeps its connection open, so the answer cannot have waited for the rest of the request. */
    @ParameterizedTest
    @MethodSource("badRequests")
    void aBadRequestIsRefusedWithoutBeingQuoted(String request, int status) throws IOException {
        Reply reply = hold(api.connect()).send(request).readReply().expect(status);
        assertThat(reply.message()).isNotBlank().doesNotContain("hunter2");
        assertThat(api.log()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_FOUND, 404, why",
        "ALREADY_EXISTS, 409, why",
        "IN_USE, 400, why",
        "INVALID, 400, why",
        "OUT_OF_SEQUENCE, 500, update out of sequence"
    })
    void aRejectionByTheSwarmHasDockersStatus(SwarmException.Reason reason, int status, String message)
            throws IOException {
        api.router().add("GET", "/fail", _ -> {
            throw new SwarmException(reason, "why");
        });
        assertThat(api.get("/fail").expect(status).message()).isEqualTo(message);
        assertThat(api.log()).isEmpty();
    }

    @Test
    void anUnexpectedExceptionIsLoggedOnceAndNotShownToTheClient() throws IOException {
        api.router().add("GET", "/bug", _ -> {
            throw new ArithmeticException("detail");
        });
        for (int i = 0; i < 3; i++) {
            assertThat(api.get("/bug?token=hunter2").expect(500).message()).doesNotContain("detail");
        }
        assertThat(api.log())
                .singleElement()
                .asString()
                .contains("GET /bug", "ArithmeticException: detail", "ApiServerTest")
                .doesNotContain("hunter2");
    }

    @Test
    void aStreamThatFailsIsVisiblyIncomplete() {
        api.router()
                .add(
                        "GET",
                        "/bug",
                        _ -> Response.stream("text/plain", _ -> {
                            throw new ArithmeticException();
                        }));
        assertThatThrownBy(() -> api.get("/bug")).isInstanceOf(EOFException.class);
        assertThat(api.log()).hasSize(1);
    }

    @Test
    void streamsAndIdleClientsLeaveRoomForOthers() throws Exception {
        for (int i = 0; i < LongRequests.LIMIT; i++) {
            assertThat(hold(api.stream("/endless")).status()).isEqualTo(200);
        }
        api.get("/endless").expect(429);
        endedStreams.acquire(); // the refused stream could release its resources
        for (int i = 0; i < 3; i++) {
            assertThat(api.limits.problems()).isEmpty();
            api.clock.addAndGet(Duration.ofSeconds(10).toNanos());
            api.get("/endless").expect(429);
            endedStreams.acquire();
        }
        assertThat(api.limits.problems()).singleElement().asString().contains("Engine API streams", "1024");

        for (int i = 0; i < ApiServer.MAX_CONNECTIONS - LongRequests.LIMIT + 20; i++) {
            hold(api.connect()).send(i % 2 == 0 ? "" : "GET /vers");
        }
        api.get("/version").expect(200);
        assertThat(endedStreams.availablePermits()).isZero();

        held.getFirst().close();
        endedStreams.acquire();
        api.close();
        endedStreams.acquire(LongRequests.LIMIT - 1);
    }

    @Test
    void aStalledUploadGivesItsMemoryToTheNextOne() throws IOException {
        Connection stalled = hold(api.connect())
                .send(POST + "Expect: 100-continue\r\nContent-Length: " + Client.MAX_BODY_BYTES + "\r\n\r\n");
        stalled.readReply().expect(100);
        api.post("/echo", "{}").expect(200);

        api.post("/echo", "{}" + " ".repeat(Client.MAX_BODY_BYTES - 2)).expect(200);
        assertThat(stalled.readToEnd()).isEmpty();
    }

    @Test
    void aChunkedBodyHoldsOnlyTheMemoryThatItNeedsOnceItIsRead() throws Exception {
        var read = new Semaphore(0);
        var mayAnswer = new Semaphore(0);
        api.router().add("POST", "/slow", request -> {
            int length = request.body().length;
            read.release();
            mayAnswer.acquireUninterruptibly();
            return Response.text(200, Integer.toString(length));
        });
        try {
            for (int i = 0; i < 3; i++) {
                hold(api.connect())
                        .send(CHUNKED.replace("/echo", "/slow") + "2800\r\n" + " ".repeat(0x2800) + "\r\n0\r\n\r\n");
                assertThat(read.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
            }
        } finally {
            mayAnswer.release(3);
        }
        for (Connection connection : held) {
            assertThat(connection.readReply()).hasToString("200 10240");
        }
    }

    @Test
    void anAnswerThatIsNotReadGivesItsMemoryToTheNextOne() throws IOException {
        byte[] large = new byte[(int) MemoryBudget.LIMIT_BYTES + 1];
        api.router().add("GET", "/large", _ -> new Response.Complete(200, Map.of(), large));
        Connection stalled = hold(api.stream("/large"));

        api.get("/version").expect(200);
        assertThatThrownBy(() -> stalled.body().readAllBytes()).isInstanceOf(EOFException.class);
    }
}
