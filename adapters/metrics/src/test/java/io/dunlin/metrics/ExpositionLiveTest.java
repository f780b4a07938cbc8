package io.dunlin.metrics;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Parses the metrics of two nodes with the official Prometheus Python client (Debian: python3-prometheus-client). */
@Tag("slow")
class ExpositionLiveTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** The system interpreter, for which Debian installs the package. Another python3 may precede it in PATH. */
    private static final String PYTHON = "/usr/bin/python3";

    /** A script that prints each parsed series. */
    private static final String READER = """
        import sys
        from prometheus_client.openmetrics.parser import text_string_to_metric_families as openmetrics
        from prometheus_client.parser import text_string_to_metric_families as older
        parse = openmetrics if sys.argv[1] == 'OPENMETRICS' else older
        for family in parse(open(sys.argv[2], encoding='utf-8').read()):
            assert family.documentation, family.name
            for sample in family.samples:
                print(family.type, family.unit or '-', sample.name, sorted(sample.labels.items()), float(sample.value))
        """;

    @Test
    void prometheusReadsBothFormats(@TempDir Path directory) throws IOException {
        assumeTrue(
                Program.isInstalled("python3")
                        && Program.run(LIMIT, List.of(PYTHON, "-c", "import prometheus_client"))
                                        .status()
                                == 0,
                "python3-prometheus-client is not installed");
        try (var nodes = ExampleNodes.start()) {
            nodes.send("10.0.0.3");
            nodes.send("10.0.0.99");
            await(() -> nodes.first().stats().drops().size() == 1);
            for (TextFormat format : TextFormat.values()) {
                String read = read(new Exposition(nodes.first()).text(format), format, directory);
                boolean isOpen = format == TextFormat.OPENMETRICS;
                assertThat(read.lines())
                        .contains(
                                "gauge - dunlin_peers [('state', 'alive')] 1.0",
                                "gauge - dunlin_peers [('state', 'failed')] 0.0",
                                "counter - dunlin_dropped_packets_total [('reason', 'unknown-destination')] 1.0",
                                "counter - dunlin_dropped_packets_total [('reason', 'device-full')] 0.0",
                                "gauge - dunlin_network_endpoints [('network', 'backend'), ('place', 'elsewhere')] 1.0",
                                "gauge - dunlin_network_endpoints [('network', 'backend'), ('place', 'here')] 1.0",
                                "counter " + (isOpen ? "bytes" : "-")
                                        + " dunlin_network_sent_bytes_total [('network', 'backend')] 100.0",
                                "gauge - dunlin_service_backends [('network', 'backend'), ('service', 'web'),"
                                        + " ('state', 'healthy')] 2.0",
                                "gauge - dunlin_key_epoch [] 1.0")
                        .anyMatch(line -> line.startsWith((isOpen ? "info" : "gauge") + " - dunlin_node_info")
                                && line.contains("('node', 'host1')"));
            }
        }
    }

    private static String read(String text, TextFormat format, Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve(format.name()), text);
        return Program.run(LIMIT, List.of(PYTHON, "-c", READER, format.name(), file.toString()))
                .orFail()
                .output();
    }
}
