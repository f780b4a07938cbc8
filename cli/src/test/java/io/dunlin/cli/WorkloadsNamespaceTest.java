package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.lifecycle.RunningNode;
import io.dunlin.daemon.swarm.ClusterMode;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a node whose workloads start late, stop, and return under the same name.
 * <pre>
 *   namespace client ─ eth0 ─┐
 *                            ├─ node on 127.0.61.1
 *   namespace web ──── eth0 ─┘
 * </pre>
 */
class WorkloadsNamespaceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    @BeforeEach
    void needsNamespaces() {
        Optional<String> obstacle = NamespaceLab.obstacle();
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
    }

    @Test
    void anEndpointFollowsItsWorkloadAndKeepsItsAddress(@TempDir Path directory) throws Exception {
        try (var lab = new NamespaceLab(1500)) {
            lab.namespace("client");
            try (var running = start(lab, directory)) {
                String address = addressOf("web");
                assertThat(reaches(lab, address)).isTrue();

                lab.remove("web");
                await("endpoint web is detached");
                assertThat(reaches(lab, address)).isFalse();

                lab.namespace("web");
                assertThat(addressOf("web")).isEqualTo(address);
                assertThat(reaches(lab, address)).isTrue();
                assertThat(running).isNotNull();
            }
        }
    }

    /** Starts the node, and creates the namespace "web" only after the node is ready. */
    private RunningNode start(NamespaceLab lab, Path directory) throws IOException, InterruptedException {
        Path file =
                Files.writeString(directory.resolve("node.yaml"), """
                node: host1
                dataPath: {address: 127.0.61.1, mtu: 1500}
                networks:
                  - name: backend
                    endpoints:
                      - {name: client, namespace: %s, device: eth0}
                      - {name: web, namespace: %s, device: eth0}
                """.formatted(lab.path("client"), lab.path("web")));
        RunningNode running = RunningNode.start(
                        NodeFile.read(file),
                        () -> NodeFile.read(file),
                        ClusterMode.STANDALONE,
                        List.of(),
                        new ControlSocket(Supervisor.standalone(), directory.resolve("control.sock"), RouteTable.of()),
                        false,
                        lines::add)
                .orElseThrow();
        running.awaitReady();
        await("endpoint web waits: namespace " + lab.path("web") + " does not exist");
        await("node host1 is ready");
        lab.namespace("web");
        return running;
    }

    private String await(String prefix) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            String line = lines.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            assertThat(line).as("a line that begins with: " + prefix).isNotNull();
            if (String.valueOf(line).startsWith(prefix)) {
                return String.valueOf(line);
            }
        }
    }

    private String addressOf(String endpoint) throws InterruptedException {
        String line = await("endpoint " + endpoint + ": [");
        return line.substring(line.indexOf('[') + 1, line.indexOf(']'));
    }

    /**
     * Returns whether the client reaches the address, that is, whether the kernel there refuses a connection to a
     * closed port.
     */
    private static boolean reaches(NamespaceLab lab, String address) {
        return lab.run("client", "timeout", "2", "bash", "-c", "exec 3<>/dev/tcp/" + address + "/9")
                .output()
                .contains("Connection refused");
    }
}
