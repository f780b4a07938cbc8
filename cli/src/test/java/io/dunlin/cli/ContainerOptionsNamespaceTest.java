package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the container runner with each real engine. This class prepares a host with a registry and a name server, and
 * {@link ContainerOptions} and {@link ContainerRuns} make the assertions there.
 */
@Tag("slow")
class ContainerOptionsNamespaceTest {
    @ParameterizedTest
    @CsvSource({"dockerd, /run/docker.sock", "podman, /run/podman/podman.sock"})
    void containersHonorTheirOptionsAndKeepTheirLogs(String engine, String socket, @TempDir Path directory)
            throws IOException, InterruptedException {
        Optional<String> obstacle = DockerHost.obstacle("curl", "dnsmasq", "docker-registry", "catatonit", engine);
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500);
                var host = new DockerHost(lab, directory, 1)) {
            host.useNameServer("127.0.0.1"); // Nothing listens there, so only a task's own name server can answer.
            Path registry = PrivateRegistry.write(directory.resolve("registry"));
            host.run("sh", "-ec", """
                            mkdir -p /etc/docker /etc/containers/registries.conf.d
                            mount -t tmpfs tmpfs /etc/docker
                            echo '{"labels": ["disk=ssd"]}' >/etc/docker/daemon.json
                            mount -t tmpfs tmpfs /etc/containers/registries.conf.d
                            printf '[[registry]]\\nlocation="%s"\\ninsecure=true\\n' >/etc/containers/registries.conf.d/test.conf
                            docker-registry serve "$0" >"$0.log" 2>&1 &
                            dnsmasq --conf-file=/dev/null --pid-file= --no-resolv --no-hosts --bind-interfaces --listen-address=%s \\
                                --host-record=wiki.corp.example,192.0.2.80 --local=/#/
                            """.formatted(PrivateRegistry.SERVER, host.address()), registry.toString())
                    .orFail();
            if (engine.equals("podman")) {
                host.startPodman();
            } else {
                host.startDaemon();
            }
            await(() -> host.run("curl", "-s", "http://" + PrivateRegistry.SERVER + "/v2/")
                            .status()
                    == 0);

            Process checks = host.startEmbeddedNode(
                    ContainerOptions.STARTED, ContainerOptions.class, host.address(), directory.toString(), socket);

            assertThat(checks.waitFor(10, TimeUnit.MINUTES)).as(host::nodeLog).isTrue();
            assertThat(checks.exitValue()).as(host::nodeLog).isZero();
            assertThat(host.nodeLog()).doesNotContain(PrivateRegistry.PASSWORD);
            assertThat(host.run("grep", "-rl", PrivateRegistry.PASSWORD, directory + "/state")
                            .output())
                    .isEmpty();
        }
    }
}
