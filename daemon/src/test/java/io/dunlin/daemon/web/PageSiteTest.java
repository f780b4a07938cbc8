package io.dunlin.daemon.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the web page's resources and their response headers. */
class PageSiteTest extends NodeUnderControl {
    private ControlSocket desk;
    private WebServer page;

    @BeforeEach
    void serve() throws IOException {
        desk = new ControlSocket(
                Supervisor.standalone(), directory.resolve("desk").resolve("n.sock"), RouteTable.of());
        desk.serve(requests(node, true));
        page = PageSite.serve(new HostPort("127.0.0.1", 0), desk, Optional::empty);
    }

    @AfterEach
    void tearDown() throws IOException {
        page.close();
        desk.close();
    }

    private String get(String path, String host) throws IOException {
        try (var socket = new Socket(page.address().getAddress(), page.address().getPort())) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
                            .getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void allowsOnlyItsOwnScriptsAndNoCrossOriginReads() throws IOException {
        for (String path : List.of("/", "/main.js", "/v1/status", "/v1/overview", "/v1/service-map")) {
            assertThat(get(path, "localhost:8642"))
                    .as(path)
                    .startsWith("HTTP/1.1 200 OK")
                    .contains("\r\nContent-Security-Policy: default-src 'none'; script-src 'self';")
                    .contains("\r\nCross-Origin-Resource-Policy: same-origin\r\n")
                    .contains("\r\nX-Content-Type-Options: nosniff\r\n")
                    .doesNotContain("Access-Control");
        }
        assertThat(get("/", "localhost")).doesNotContain("<script>", "style=", "onclick", "https://", "http://");
    }

    @Test
    void rejectsAForeignHostName() throws IOException {
        assertThat(get("/v1/status", "elsewhere.example")).startsWith("HTTP/1.1 403 ");
        assertThat(get("/v1/status", "localhost\r\nHost: elsewhere.example")).startsWith("HTTP/1.1 403 ");
    }

    @Test
    void servesOnlyThePageAndItsResources() throws IOException {
        assertThat(get("/v1/stats", "localhost")).contains("\"counters\":{");
        for (String path : List.of(
                "/v1/reveal", "/v1/keys", "/v1/flows", "/../PageSite.class", "/package-info.class", "//", "/v1/")) {
            assertThat(get(path, "localhost")).as(path).startsWith("HTTP/1.1 404 ");
        }
    }
}
