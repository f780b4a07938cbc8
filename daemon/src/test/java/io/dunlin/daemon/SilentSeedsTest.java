package io.dunlin.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.api.request.ServiceRequests.ListServices;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.lifecycle.NodeHost;
import io.dunlin.daemon.lifecycle.NodeSupervisor;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Starts a new host before its seed. */
@Tag("slow")
@Timeout(40)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class SilentSeedsTest {
    private static final String SEED = "127.0.98.1";

    private final List<String> log = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    private Path write(int host, String networks) throws IOException {
        return Files.writeString(directory.resolve(host + ".yaml"), """
                node: host%d
                dataPath: {address: 127.0.98.%d, mtu: 1500, socket: portable}
                gossip: {join: [%s]}
                networks: [%s]
                """.formatted(host, host, SEED, networks));
    }

    private NodeHost host(int number) throws IOException {
        Path file = write(number, "{name: backend, services: [{name: web}]}");
        Supplier<NodePlan> plan = () -> NodeFile.read(file);
        return new NodeHost(
                "host" + number,
                Optional.of(plan),
                UnaryOperator.identity(),
                directory.resolve("state" + number),
                socket(number),
                false,
                log::add);
    }

    private Path socket(int host) {
        return directory.resolve("run").resolve(host + ".sock");
    }

    private NodeSupervisor start(NodeHost host, int number) throws IOException {
        return host.start(Optional.of(NodeFile.read(directory.resolve(number + ".yaml"))))
                .orElseThrow();
    }

    @Test
    void itAnswersWhileItWaitsAndContinuesOnceTheSeedAnswers() throws IOException, InterruptedException {
        try (NodeHost second = host(2);
                NodeHost first = host(1)) {
            NodeSupervisor waiting = start(second, 2);
            assertThat(log)
                    .anyMatch(line -> line.startsWith("node host2 waits to open its networks") && line.contains(SEED));
            try (var client = ControlClient.connect(socket(2))) {
                assertThat(client.send(new GetStatus()).toString()).contains(SEED, Problem.WAITING);
                assertThatThrownBy(() -> client.send(new ListServices()))
                        .hasMessageContaining("has not opened its networks yet");
            }
            write(2, "{name: backend}, {name: front}");
            second.reload("SIGHUP");

            start(first, 1);
            waiting.awaitReady();

            OverlayNode node = second.running().orElseThrow();
            assertThat(node.networks()).extracting(each -> each.spec().name()).containsExactly("backend", "front");
            assertThat(node.health().problems())
                    .noneMatch(problem -> problem.kind().equals(Problem.WAITING));
        }
    }

    @Test
    void itStopsWhileItWaits() throws IOException {
        try (NodeHost second = host(2)) {
            start(second, 2);
        }
        assertThat(socket(2)).doesNotExist();
        assertThat(log).noneMatch(line -> line.contains("is ready"));
    }
}
