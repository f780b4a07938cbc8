package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what each way of stopping a node with live restore does to a program task and a container task. */
@Tag("slow")
class LiveRestoreNamespaceTest {
    @Test
    void sigtermKeepsTasksRunningWhileSigintAndStopTasksEndThem(@TempDir Path directory) throws IOException {
        Optional<String> obstacle = DockerHost.obstacle("curl", "pgrep");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        Path file = Files.writeString(
                directory.resolve("node.yaml"), "node: h1\ndataPath: {address: 192.168.39.1}\nliveRestore: true\n");
        try (var lab = new NamespaceLab(1500);
                var host = new DockerHost(lab, directory, 1)) {
            startTasks(host);
            List<String> servers = servers(host);
            assertThat(servers).hasSize(2);

            host.stopNode("TERM");
            host.startSwarmNode("is ready", "--config", file.toString());
            awaitAnswers(host);
            assertThat(servers(host)).isEqualTo(servers);

            host.stopNode("TERM");
            assertThat(servers(host)).isEqualTo(servers);
            host.startSwarmNode("is ready", "--live-restore");
            awaitAnswers(host);
            host.stopNode("INT");
            assertThat(servers(host)).isEmpty();

            host.startSwarmNode("is ready", "--live-restore");
            awaitAnswers(host);
            assertThat(host.overlay("swarm", "stop-tasks")).contains("runs no tasks");
            assertThat(servers(host)).isEmpty();
            assertThat(host.overlay("info")).contains("active", "nodes: 1 of 1 ready");
            host.stopNode("INT");
            assertThat(host.nodeLog()).contains("node h1 stopped");
        }
    }

    @ParameterizedTest
    @CsvSource({"stop-tasks, restart", "stop-tasks, leave", "leave --force, nothing"})
    void aNodeThatWaitsForItsAddressStopsTheTasksThatSurvived(String command, String next, @TempDir Path directory)
            throws IOException {
        Optional<String> obstacle = DockerHost.obstacle("curl", "pgrep");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500);
                var host = new DockerHost(lab, directory, 1)) {
            startTasks(host);
            Path signalled = directory.resolve("signalled");
            String script = "trap 'touch $0; exit' USR1; touch $0.ready; while :; do sleep 1; done";
            host.overlay(
                    "service",
                    "create",
                    "--detach",
                    "--name=db",
                    "--user=root",
                    "--stop-signal=USR1",
                    "--",
                    "sh",
                    "-c",
                    script,
                    signalled + "");
            await(() -> Files.exists(directory.resolve("signalled.ready")));
            host.stopNode("TERM");
            lab.ip("h1", "address", "flush", "dev", NamespaceLab.UNDERLAY);
            host.startSwarmNode("is waiting for an address", "--live-restore");
            assertThat(servers(host)).hasSize(2);

            host.overlay(("swarm " + command).split(" "));
            assertThat(servers(host)).isEmpty();
            assertThat(signalled).exists();
            assertThat(host.run("ip", "netns").output()).doesNotContain("dunlin-");

            if (command.equals("stop-tasks")) {
                lab.ip("h1", "address", "add", host.address() + "/24", "dev", NamespaceLab.UNDERLAY);
                await(host::logTail, () -> host.nodeLog().contains("is ready"));
                await(host::logTail, () -> host.overlay("service", "ls").split(" 0/1", -1).length == 4);
                assertThat(servers(host)).isEmpty();
                assertThat(host.nodeLog()).doesNotContain("unsupervised");
                for (String service : List.of("box", "program", "db")) {
                    assertThat(host.overlay("service", "ps", service)).doesNotContain("exit code", "no runner");
                }
            }
            if (next.equals("restart")) {
                host.stopNode("TERM");
                host.startSwarmNode("is ready", "--live-restore");
                awaitAnswers(host);
            } else if (next.equals("leave")) {
                host.overlay("swarm", "leave", "--force");
                await(host::logTail, () -> host.docker("ps", "--all", "--quiet").isBlank());
                await(
                        host::logTail,
                        () -> !host.docker("network", "ls", "--format", "{{.Driver}}")
                                .contains("dunlin"));
            }
        }
    }

    private static void startTasks(DockerHost host) throws IOException {
        host.startSwarmNode("waits: no node runs here yet", "--live-restore");
        host.startDaemon();
        host.importBusybox();
        host.overlay("swarm", "init");
        host.overlay(
                "service create -d --name box --publish 8080:80 --stop-grace-period 1s --no-resolve-image busybox httpd -f -h /bin"
                        .split(" "));
        host.overlay(
                "service create -d --name program --publish 8081:80 --stop-grace-period 1s -- busybox httpd -f -h /bin"
                        .split(" "));
        awaitAnswers(host);
    }

    private static void awaitAnswers(DockerHost host) {
        for (int port : List.of(8080, 8081)) {
            String url = "http://" + host.address() + ":" + port + "/busybox";
            await(
                    host::logTail,
                    () -> host.run("curl", "--fail", "--silent", "--head", "--max-time", "3", url)
                                    .status()
                            == 0);
        }
    }

    /** Returns the IDs of the servers' processes, once those that they fork for each request have exited. */
    private static List<String> servers(DockerHost host) {
        String[] command = {"pgrep", "--full", "^(busybox )?httpd -f"};
        await(() -> host.run(command).output().lines().count() <= 2);
        return host.run(command).output().lines().toList();
    }
}
