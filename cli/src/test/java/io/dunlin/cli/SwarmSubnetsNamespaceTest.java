package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.NamespaceLab.UNDERLAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the subnets of a swarm whose host is in a cloud's 10.0.0.0/8. */
@Tag("slow")
class SwarmSubnetsNamespaceTest {
    @Test
    void subnetsStartFarFromTheHostAndALaterRouteIsAProblem(@TempDir Path directory) throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle();
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500)) {
            var host = new Machine(lab, directory, 1);
            try {
                lab.ip(host.name(), "route", "add", "10.0.5.0/24", "dev", UNDERLAY);
                host.start();
                host.command("swarm", "init");
                host.command("network", "create", "--attachable", "backend");
                host.command("network", "create", "--attachable", "--subnet", "172.20.0.0/24", "routed");
                assertThat(host.command("network", "ls"))
                        .containsPattern("ingress +\\d+ +10.119.0.0/24")
                        .containsPattern("backend +\\d+ +10.119.1.0/24");

                String ownNamespace = lab.path(host.name()).toString();
                host.command(
                        "endpoint",
                        "attach",
                        "--network",
                        "backend",
                        "--name",
                        "host",
                        "--netns",
                        ownNamespace,
                        "--device",
                        "office");
                host.command(
                        "endpoint",
                        "attach",
                        "--network",
                        "routed",
                        "--name",
                        "w",
                        "--netns",
                        lab.path(host.workload()).toString());
                host.command("network", "create", "third");
                assertThat(host.command("network", "ls")).containsPattern("third +\\d+ +10.119.2.0/24");
                assertThat(host.command("status")).doesNotContain("overlaps");

                lab.ip(host.name(), "route", "add", "172.16.0.0/12", "dev", UNDERLAY); // It may cover a whole pool.
                lab.ip(host.name(), "route", "add", "10.119.0.0/16", "dev", UNDERLAY);
                await(
                        host::logTail,
                        () -> host.command("status")
                                .contains("subnet 10.119.1.0/24 overlaps the host's route to 10.119.0.0/16 on u0"));
                assertThat(host.command("status")).doesNotContain("172.16.0.0/12");
            } finally {
                host.kill();
            }
        }
    }
}
