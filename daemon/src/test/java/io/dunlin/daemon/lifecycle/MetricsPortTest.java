package io.dunlin.daemon.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a scraper can read the metrics at the {@code run --metrics} address once the node has started. */
class MetricsPortTest extends NodeUnderControl {
    @Test
    void aScraperReadsTheNodesMetrics() throws Exception {
        var steps = new ArrayList<String>();
        try (var socket = new ControlSocket(
                        Supervisor.standalone(), directory.resolve("socket").resolve("n.sock"), RouteTable.of());
                var ports = new MonitoringPorts(Optional.of(new HostPort("127.0.0.1", 0)), Optional.empty())) {
            ports.open(socket, steps::add);
            assertThat(steps).singleElement().asString().startsWith("metrics at http://127.0.0.1:");
            URI metrics = URI.create(steps.getFirst().substring("metrics at ".length()));
            assertThat(get(metrics).statusCode()).isEqualTo(503);
            socket.serve(requests(node, false));
            HttpResponse<String> answer = get(metrics);
            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.headers().firstValue("content-type"))
                    .hasValue("application/openmetrics-text; version=1.0.0; charset=utf-8");
            assertThat(answer.body())
                    .contains("\ndunlin_underlay_sent_bytes_total 0\n")
                    .endsWith("\n# EOF\n");
            assertThat(get(metrics.resolve("/")).statusCode()).isEqualTo(404);
            assertThat(statusLine(metrics, "localhost:" + metrics.getPort())).contains(" 200 ");
            assertThat(statusLine(metrics, "rebound.example"))
                    .as("DNS rebinding")
                    .contains(" 403 ");
        }
    }

    private static String statusLine(URI uri, String host) throws IOException {
        try (var socket = new Socket(uri.getHost(), uri.getPort())) {
            String request = "GET " + uri.getPath() + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return answer.lines().findFirst().orElse("");
        }
    }

    private static HttpResponse<String> get(URI uri) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(uri)
                            .header("Accept", "application/openmetrics-text;version=1.0.0,text/plain;q=0.5")
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }
}
