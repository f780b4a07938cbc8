package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the access rules of a stack file with real containers. Two clients call the server without a pause, and log each
 * result, so a moment in which the server is unguarded shows in the log of the denied one.
 */
@Tag("slow")
class StackRulesNamespaceTest {
    private static final String STACK = """
            version: "3.8"
            x-client: &client
              image: busybox
              stop_grace_period: 0s
              command: [sh, -c, 'while :; do timeout 1 wget -q -O /dev/null http://tasks.db/sh 2>&1 && echo admitted; sleep 0.05; done']
            services:
              api: *client
              stranger: *client
              db:
                image: busybox
                stop_grace_period: 0s
                command: [httpd, -f, -h, /bin]
                deploy:
                  labels:
                    io.dunlin.allow-from: RULES
            """;

    private static final String ADMITTED = "admitted";
    private static final String REFUSED = "refused";

    @TempDir
    private Path directory;

    @Test
    void aContainerIsGuardedFromItsStartAndAcrossACrashOfItsNode() throws IOException {
        Optional<String> obstacle = DockerHost.obstacle();
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        EngineApiClients.assumeAvailable(EngineApiClients.DEBIAN_CLI);
        try (var lab = new NamespaceLab(1500);
                var host = new DockerHost(lab, directory, 1)) {
            host.startDaemon();
            host.importBusybox();
            host.startSwarmNode("waits: no node runs here yet");
            host.overlay("swarm", "init");
            deploy(host, "api:80");
            awaitMore(host, "api", ADMITTED);
            awaitMore(host, "stranger", REFUSED);
            String server = container(host, "db");

            host.killNode();
            host.startSwarmNode("is ready");
            awaitMore(host, "api", ADMITTED);
            awaitMore(host, "stranger", REFUSED);
            assertThat(count(host, "stranger", ADMITTED)).isZero();

            deploy(host, "stranger");
            awaitMore(host, "stranger", ADMITTED);
            awaitMore(host, "api", REFUSED);
            assertThat(container(host, "db")).isEqualTo(server);
        }
    }

    private void deploy(DockerHost host, String rules) throws IOException {
        Path file = Files.writeString(directory.resolve("stack.yml"), STACK.replace("RULES", rules));
        var command = new ArrayList<>(
                List.of(EngineApiClients.DEBIAN_CLI.toString(), "--host=unix://" + EngineApiClients.NODE_SOCKET));
        command.addAll(List.of("stack", "deploy", "--resolve-image=never", "--compose-file=" + file, "shop"));
        host.run(command.toArray(String[]::new)).orFail();
    }

    private static String container(DockerHost host, String service) {
        return host.docker("ps", "--quiet", "--filter", "name=shop_" + service).strip();
    }

    private static String log(DockerHost host, String service) {
        String container = container(host, service);
        return container.isEmpty() ? "" : host.docker("logs", container);
    }

    private static long count(DockerHost host, String service, String result) {
        return log(host, service).lines().filter(line -> line.contains(result)).count();
    }

    private static void awaitMore(DockerHost host, String service, String result) {
        long before = count(host, service, result);
        await(() -> log(host, service) + host.logTail(), () -> count(host, service, result) > before);
    }
}
