package io.dunlin.daemon;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.client.NodeSelection;
import io.dunlin.daemon.api.reply.ExplainReply;
import io.dunlin.daemon.api.request.NodeRequests.Explain;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.text.StatusText;
import io.dunlin.node.Problem;
import io.dunlin.overlay.Overlay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class OverlayDiagnosticsTest {
    private static final InetSocketAddress PORT = new InetSocketAddress("127.0.183.1", 9464);

    private static Overlay.Builder program() {
        return Overlay.named("diagnosed-" + ProcessHandle.current().pid())
                .address(PORT.getHostString())
                .key("k".repeat(32).getBytes(UTF_8));
    }

    private static String send(String request) throws IOException {
        try (var socket = new Socket(PORT.getAddress(), PORT.getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write((request + " HTTP/1.1\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void theStatusPortOnlyReadsAndFailsOnlyForAFatalProblem() throws IOException {
        try (Overlay overlay = program().start();
                var _ = OverlayDiagnostics.openStatusPort(overlay, PORT);
                var stalled = new Socket(PORT.getAddress(), PORT.getPort())) {
            stalled.getOutputStream().write('G');
            assertThatThrownBy(() -> OverlayDiagnostics.openStatusPort(overlay, PORT))
                    .isInstanceOf(IOException.class);
            assertThat(send("GET /metrics")).contains("dunlin_");
            assertThat(send("POST /readyz")).startsWith("HTTP/1.1 405");
            assertThat(send("GET /status")).startsWith("HTTP/1.1 404");
            overlay.node().health().include(() -> List.of(new Problem(Problem.NODE, "node db", "down")));
            overlay.node().health().include(() -> List.of(new Problem(Problem.LIMIT, "links", "at most 32")));
            assertThat(overlay.health().problems()).extracting(Problem::kind).contains(Problem.LIMIT);
            assertThat(overlay.health().isLive() && overlay.health().isReady()).isTrue();
            assertThat(List.of(send("GET /livez"), send("GET /readyz"))).allMatch(each -> each.contains("200 OK"));
            overlay.node().health().include(() -> List.of(new Problem(Problem.FATAL, "this node", "removed")));
            assertThat(List.of(send("GET /livez"), send("GET /readyz")))
                    .allMatch(each -> each.startsWith("HTTP/1.1 503") && each.endsWith("this node: removed\n"));
        }
    }

    @Test
    void theControlSocketAnswersStatusAndExplain() throws IOException {
        try (Overlay overlay = program().service("web").start();
                var _ = overlay.serverSocketFactory().createServerSocket(80);
                var _ = OverlayDiagnostics.openControlSocket(overlay);
                var client = ControlClient.connect(
                        NodeSelection.socket(Optional.of(overlay.node().name()), Optional.empty(), ""))) {
            assertThat(StatusText.lines(client.send(new GetStatus())))
                    .anyMatch(line -> line.startsWith("service overlay/web"));
            assertThat(client.send(new Explain(overlay.node().name() + ":80", null, null))
                            .verdict())
                    .isEqualTo(ExplainReply.REACHABLE);
        }
    }
}
