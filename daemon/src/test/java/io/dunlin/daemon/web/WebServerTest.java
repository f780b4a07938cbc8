package io.dunlin.daemon.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.http.HttpRequest;
import io.dunlin.common.http.HttpResponse;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a one-page server with valid, invalid and idle clients. */
@Timeout(60)
class WebServerTest {
    private static final HostPort LOOPBACK = new HostPort("127.0.0.1", 0);
    private static final WebServer.Site SITE = request -> {
        if (request.path().equals("/none")) {
            throw new BadInput("the node starts");
        }
        return HttpResponse.ok("text/plain; charset=utf-8", request.path());
    };

    private WebServer server;

    @BeforeEach
    void start() throws IOException {
        server = WebServer.start(Supervisor.standalone(), LOOPBACK, SITE, Duration.ofMinutes(1));
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private Socket connect() throws IOException {
        return new Socket(server.address().getAddress(), server.address().getPort());
    }

    private String ask(String request) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void servesReadRequests() throws IOException {
        assertThat(ask("GET /a?b=c HTTP/1.1\r\nHost: x\r\n\r\n"))
                .startsWith("HTTP/1.1 200 OK\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: 2\r\n")
                .contains("X-Content-Type-Options: nosniff")
                .endsWith("\r\n\r\n/a");
        assertThat(ask("HEAD /a HTTP/1.1\r\nHost: x\r\n\r\n"))
                .contains("Content-Length: 2\r\n")
                .endsWith("\r\n\r\n");
        assertThat(ask("GET /none HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 503 ")
                .endsWith("the node starts\n");
    }

    @Test
    void rejectsOtherRequests() throws IOException {
        assertThat(ask("POST /a HTTP/1.1\r\nHost: x\r\n\r\n"))
                .startsWith("HTTP/1.1 405 ")
                .contains("Allow: GET, HEAD");
        assertThat(ask("hello\n")).startsWith("HTTP/1.1 400 ");
        assertThat(ask("GET /a HTTP/1.1\r\nno header\r\n\r\n")).startsWith("HTTP/1.1 400 ");
        assertThat(ask("GET /a HTTP/1.1\r\n" + "a: b\r\n".repeat(101) + "\r\n")).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void closesIdleConnections() throws IOException {
        server.close();
        server = WebServer.start(Supervisor.standalone(), LOOPBACK, SITE, Duration.ofMillis(500));
        assertThat(ask("GET /a HTTP/1.1\r\n")).isEmpty(); // an incomplete request
    }

    @Test
    void aProbeWaitsNeitherForIdleClientsNorForOtherRequests() throws IOException {
        var slow = new CompletableFuture<HttpResponse>();
        var site = new WebServer.Site() {
            @Override
            public HttpResponse respond(HttpRequest request) throws IOException {
                return isProbe(request) ? SITE.respond(request) : slow.join();
            }

            @Override
            public boolean isProbe(HttpRequest request) {
                return request.path().equals("/livez");
            }
        };
        server.close();
        server = WebServer.start(Supervisor.standalone(), LOOPBACK, site, Duration.ofDays(1));
        var clients = new ArrayList<Socket>();
        try {
            for (String sent : List.of("", "GET /a HT", "GET /slow HTTP/1.1\r\n\r\n")) {
                for (int i = 0; i < WebServer.MAX_CONNECTIONS; i++) {
                    clients.add(connect());
                    clients.getLast().getOutputStream().write(sent.getBytes(StandardCharsets.US_ASCII));
                }
                assertThat(ask("GET /livez HTTP/1.1\r\n\r\n")).endsWith("/livez");
            }
            assertThat(clients.getFirst().getInputStream().read()).isEqualTo(-1);
        } finally {
            slow.complete(HttpResponse.ok(HttpResponse.TEXT, ""));
            for (Socket each : clients) {
                each.close();
            }
        }
    }

    @Test
    void limitsTheSizeOfRequestsButNotOfResponses() throws IOException {
        String body = "x".repeat(5 << 20);
        server.close();
        server = WebServer.start(Supervisor.standalone(), LOOPBACK, _ -> HttpResponse.ok(HttpResponse.TEXT, body));
        assertThat(ask("GET / HTTP/1.1\r\nCookie: " + "c".repeat(16_000) + "\r\n\r\n"))
                .endsWith(body);
        assertThat(ask("GET / HTTP/1.1\r\nCookie: " + "c".repeat(50_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 400 ");
        assertThat(ask("GET / HTTP/1.1\r\nContent-Length: 1\r\n\r\nx")).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void reportsAPortInUse() throws IOException {
        int taken = server.address().getPort();
        assertThatThrownBy(() -> WebServer.start(Supervisor.standalone(), new HostPort("127.0.0.1", taken), SITE))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("127.0.0.1:" + taken + ": ");
    }
}
