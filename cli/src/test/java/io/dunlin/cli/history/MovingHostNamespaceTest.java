package io.dunlin.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a host whose address changes again while its node is still moving to the previous one, as when DHCP servers
 * disagree.
 */
@Tag("slow")
class MovingHostNamespaceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void theNodeEndsUpAtTheLastOfSeveralAddresses(@TempDir Path directory) throws Exception {
        Optional<String> obstacle = NamespaceLab.obstacle("getent");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500)) {
            var stays = new Host(lab, Files.createDirectory(directory.resolve("disk1")), 1);
            var moves = new Host(lab, Files.createDirectory(directory.resolve("disk2")), 2);
            var hosts = List.of(stays, moves);
            try {
                var workloads = new Workloads(lab, hosts);
                hosts.forEach(Host::start);
                workloads.await(TIMEOUT, "at the start");

                moves.move("192.168.39.102");
                assertThat(moves.awaitLog("moves from 192.168.39.2 to 192.168.39.102", TIMEOUT))
                        .isTrue();
                moves.move("192.168.39.103");
                workloads.await(TIMEOUT, "after a second address");
            } finally {
                hosts.forEach(host -> host.stop(false));
            }
        }
    }
}
