package io.dunlin.agent.pod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.nio.routing.RefusedClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ProbeRelayTest {
    private final ServerSocket application = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final List<RefusedClient> refused = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long now;
    private final ProbeRelay relay =
            new ProbeRelay(Set.of(application.getLocalPort() + "/ready"), refused::add, tasks::add, () -> now);

    ProbeRelayTest() throws IOException {}

    private static final class Response extends ByteArrayOutputStream {
        boolean isClosed;

        @Override
        public void close() {
            isClosed = true;
        }
    }

    @AfterEach
    void close() throws IOException {
        application.close();
    }

    private Response connect(String request) throws IOException {
        var response = new Response();
        relay.serve(new RefusedClient(
                (InetSocketAddress) application.getLocalSocketAddress(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 40_000),
                new ByteArrayInputStream(request.getBytes(UTF_8)),
                response,
                response));
        return response;
    }

    @ParameterizedTest
    @CsvSource({"200, 200", "503, 503", "302, 200"})
    void aProbeLearnsOnlyTheStatusAndPassesOnlyHarmlessHeaders(int status, int relayed) throws Exception {
        var received = new FutureTask<>(() -> {
            try (Socket socket = application.accept()) {
                socket.getOutputStream()
                        .write(("HTTP/1.1 " + status + " X\r\nSet-Cookie: a\r\n\r\nsecret").getBytes(UTF_8));
                socket.shutdownOutput();
                return new String(socket.getInputStream().readAllBytes(), UTF_8);
            }
        });
        new Thread(received).start();

        Response response = connect(
                "GET /ready HTTP/1.1\r\nHost: web\r\nX-Original-URL: /admin\r\nAccept: \u00fc\r\nContent-Length: 9\r\n\r\nGET /admin");
        tasks.remove().run();

        assertThat(received.get()).isEqualTo("GET /ready HTTP/1.1\r\nHost: web\r\nConnection: close\r\n\r\n");
        assertThat(response.toString(UTF_8))
                .isEqualTo("HTTP/1.1 " + relayed + " \r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
        assertThat(response.isClosed).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /admin HTTP/1.1",
                "POST /ready HTTP/1.1",
                "GET /ready/../admin HTTP/1.1",
                "GET /ready?x HTTP/1.1",
                "GET /ready HTTP/1.1\r\nAccept: a\rb",
                "GET /ready HTTP/1.1\r\nTransfer-Encoding: chunked",
                "PING",
                ""
            })
    void anyOtherRequestIsRefused(String line) throws IOException {
        Response response = connect(line + "\r\n\r\n");
        tasks.remove().run();

        assertThat(refused).hasSize(1);
        assertThat(response.size()).isZero();
        assertThat(response.isClosed).isTrue();
    }

    @Test
    void idleClientsMakeRoomAndExpire() throws IOException {
        Response oldest = connect("");
        Response newest = oldest;
        for (int i = 0; i < ProbeRelay.MAX_CLIENTS; i++) {
            newest = connect("");
        }
        relay.tick();
        assertThat(oldest.isClosed).isTrue();
        assertThat(newest.isClosed).isFalse();

        now += ProbeRelay.REQUEST_TIMEOUT.toNanos() + 1;
        relay.tick();
        assertThat(newest.isClosed).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "down?a, /down?a, 503",
        "/a/b, /a/b, 503",
        "http://elsewhere.example/, '', 200",
        "https://127.0.0.1/, '', 200"
    })
    void aRedirectionIsFollowedOnlyWithinThePod(String location, String path, int relayed) throws Exception {
        var second = new FutureTask<>(() -> {
            var _ = answer("302 X\r\nLocation: " + location);
            return path.isEmpty() ? "" : answer("503 X");
        });
        new Thread(second).start();

        Response response = connect("GET /ready HTTP/1.1\r\nHost: elsewhere.example\r\n\r\n");
        tasks.remove().run();

        assertThat(second.get()).startsWith(path.isEmpty() ? "" : "GET " + path + " ");
        assertThat(response.toString(UTF_8)).startsWith("HTTP/1.1 " + relayed);
    }

    private String answer(String head) throws IOException {
        try (Socket socket = application.accept()) {
            socket.getOutputStream().write(("HTTP/1.1 " + head + "\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
