package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests containers on a {@linkplain DockerHost host} whose node is in a swarm, where the managers allocate their
 * addresses.
 */
@Tag("slow")
class DockerSwarmNamespaceTest {
    @Test
    void containersUseTheSwarmsNetworksAndOutliveTheNode(@TempDir Path directory) throws IOException {
        Optional<String> obstacle = DockerHost.obstacle("dnsmasq");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500);
                var host = new DockerHost(lab, directory, 1)) {
            host.useStubResolver();
            host.startSwarmNode("waits: no node runs here yet");
            host.overlay("swarm", "init", "--advertise-addr", host.address());
            host.overlay("network", "create", "--attachable", "backend");
            host.startDaemon();
            host.importBusybox();
            host.docker("network", "create", "--driver", "dunlin", "--ipam-driver", "dunlin", "backend");
            host.serve("backend", "web", "--network-alias", "shop");
            host.serve("backend", "caller");
            awaitAnswer(host);
            assertThat(host.overlay("endpoint", "ls"))
                    .containsPattern("backend +web +10\\.0\\.1\\.\\d+ .* docker +attached");
            refusesPortsOfAMesh(host);
            tasksResolveNamesThatDockerDoesNotKnow(host);

            host.killNode();
            host.startSwarmNode("is ready");
            awaitAnswer(host);
            host.docker("rm", "--force", "web", "caller");
            host.docker("network", "rm", "backend");
        }
    }

    /** Only the node knows names of the form {@code tasks.SERVICE}. */
    private static void tasksResolveNamesThatDockerDoesNotKnow(DockerHost host) {
        String script =
                "wget -qO- http://tasks.shop/; nslookup -type=a " + DockerHost.EXTERNAL_NAME + ".; exec sleep 1000";
        host.overlay(
                "service",
                "create",
                "--detach",
                "--name",
                "asker",
                "--network",
                "backend",
                "--stop-grace-period",
                "1s",
                "--no-resolve-image",
                "busybox",
                "sh",
                "-c",
                script);
        await(host::logTail, () -> host.overlay("service", "logs", "asker").contains(DockerHost.EXTERNAL_ADDRESS));
        assertThat(host.overlay("service", "logs", "asker")).contains("@h1 | web\n");
        String task = host.docker("ps", "--quiet", "--filter", "label=dunlin.task");
        assertThat(host.docker("inspect", "--format", "{{.HostConfig.Dns}}", task))
                .isEqualTo("[10.0.1.1]");
        host.overlay("service", "rm", "asker");
        await(
                host::logTail,
                () -> host.docker("ps", "--all", "--quiet", "--filter", "label=dunlin.task")
                        .isEmpty());
    }

    private static void refusesPortsOfAMesh(DockerHost host) {
        host.overlay("network", "create", "--attachable", "meshed");
        host.docker("network", "create", "-d", "dunlin", "--ipam-driver", "dunlin", "--opt", "mesh", "meshed");
        assertThat(host.run("docker", "run", "--network", "meshed", "--publish", "8080:80", "busybox", "echo")
                        .output())
                .contains("overlay-node service create");
    }

    /**
     * Waits until the caller reaches the web container, and the node's own DNS server resolves its alias. The query
     * goes directly to that server, because Docker would answer for containers on the same host.
     */
    private static void awaitAnswer(DockerHost host) {
        String gateway = host.exec("caller", "ip route | grep default");
        await(
                () -> gateway + host.exec("caller", "nslookup shop 10.0.1.1") + host.logTail(),
                () -> host.exec("caller", "wget -qO- http://web/").equals("web")
                        && host.exec("caller", "nslookup shop 10.0.1.1").contains("Name:"));
    }
}
