package io.dunlin.daemon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the HTTP framing with curl as the client. */
@Tag("slow")
class CurlLiveTest extends NodeUnderControl {
    @BeforeEach
    void requireCurl() {
        Assumptions.assumeTrue(Program.isInstalled("curl"), "needs curl: apt-get install curl");
    }

    /** Returns what curl prints, followed by the status. */
    private String curl(String target, String... more) {
        var command = new ArrayList<>(
                List.of("curl", "-sS", "-w", "%{http_code}", "--unix-socket", path.toString(), "http://node" + target));
        command.addAll(List.of(more));
        return Program.run(Duration.ofSeconds(20), command).orFail().output();
    }

    @Test
    void servesQueriesAndChanges() {
        assertThat(curl("/v1/networks")).startsWith("{\"networks\":[]}").endsWith("200");
        assertThat(curl("/v1/create-network", "-d", "{\"network\":{\"name\":\"backend\"}}"))
                .contains("\"name\":\"backend\"")
                .endsWith("200");
        assertThat(curl("/v1/endpoints?network=backend")).startsWith("{\"endpoints\":[]}");
    }

    @Test
    void showsMetricsInTheFormatThatIsAskedFor() {
        assertThat(curl("/metrics"))
                .contains("# TYPE dunlin_dropped_packets_total counter\n", "dunlin_node_info{node=\"n\"")
                .endsWith("200");
        assertThat(curl("/metrics", "-i", "-H", "Accept: application/openmetrics-text; version=1.0.0"))
                .contains("\r\nContent-Type: application/openmetrics-text; version=1.0.0; charset=utf-8\r\n")
                .contains("# TYPE dunlin_dropped_packets counter\n")
                .endsWith("\n# EOF\n200");
        assertThat(curl("/v1/metrics?format=prometheus")).startsWith("{\"text\":\"# TYPE ");
        assertThat(curl("/v1/metrics?format=xml"))
                .contains("expected openmetrics or prometheus")
                .endsWith("400");
    }

    @Test
    void reportsErrors() {
        assertThat(curl("/v1/fly")).contains("unknown request").endsWith("404");
        assertThat(curl("/status")).contains("/v1/REQUEST").endsWith("400");
        assertThat(curl("/v1/remove-network?network=backend"))
                .contains("use POST")
                .endsWith("400");
        assertThat(curl("/v1/remove-network", "-d", "{\"network\":\"backend\"}"))
                .endsWith("400");
        assertThat(curl("/v1/create-network", "-d", "{")).contains("not JSON").endsWith("400");
        assertThat(curl("/v1/remove-network", "-d", " ".repeat(70_000)))
                .contains("the request is too large")
                .endsWith("400");
        assertThat(curl("/v1/status", "-X", "DELETE")).contains("expected GET or POST");
    }
}
