package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that look at other nodes in a swarm with a worker that cannot be dialed. */
@Tag("slow")
class OutboundOnlyCommandsNamespaceTest {
    /** The start of a stand-in address, which means nothing to a user. */
    private static final String STAND_IN = "(?<![0-9a-f:])100:(:|0:0:0:)";

    private static final List<String> ON_MANAGER = List.of(
            "node ls",
            "node inspect h2",
            "node update --label-add site=branch h2",
            "network inspect backend",
            "service ls",
            "service ps web",
            "service inspect web",
            "service logs web",
            "ping --count 1 h2");

    private static final List<String> ON_BOTH = List.of(
            "status",
            "status --json",
            "stats",
            "info",
            "netcheck",
            "network ls",
            "endpoint ls",
            "ipam ls",
            "ping --count 1 web");

    @Test
    void everyCommandSucceedsAndShowsNoStandInAddress(@TempDir Path directory) throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("nft", "sleep");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500)) {
            var manager = new Machine(lab, directory, 1);
            var worker = new Machine(lab, directory, 2);
            lab.run("h2", "nft", """
                    table ip own {
                      chain in { type filter hook input priority filter; iifname %s ct state new drop; }
                    }
                    """.formatted(NamespaceLab.UNDERLAY)).orFail();
            try {
                manager.start();
                worker.start();
                manager.command("swarm", "init");
                run(manager, "network create --attachable backend");
                Path token = Files.writeString(
                        directory.resolve("token"), manager.command("swarm", "join-token", "--quiet", "worker"));
                assertThat(worker.command("swarm", "join", "--token-file", token.toString(), Machine.address(1)))
                        .contains("outbound-only");
                await(manager::logTail, () -> manager.command("status").contains("outbound-only"));
                run(manager, "endpoint attach --network backend --name client --netns " + lab.path(manager.workload()));
                run(
                        manager,
                        "service create -d --name web --network backend --constraint node.role==worker -- sleep 600");

                var output = new StringWriter();
                var writer = new PrintWriter(output, true);
                String create = "network create --subnet 192.168.39.0/24 second --control " + manager.socket();
                assertThat(Main.run(writer, writer, create.split(" "))).isZero();
                assertThat(output.toString()).contains("overlaps the underlay (node h1");

                assertAll(Stream.concat(
                        Stream.concat(ON_MANAGER.stream(), ON_BOTH.stream()).map(line -> check(manager, line)),
                        ON_BOTH.stream().map(line -> check(worker, line))));
            } finally {
                worker.stop(); // Unlike a kill, this stops its task.
                manager.kill();
            }
        }
    }

    private static Executable check(Machine host, String line) {
        return () -> run(host, line);
    }

    private static void run(Machine host, String line) {
        assertThat(host.command(line.split(" "))).as(line).doesNotContainPattern(STAND_IN);
    }
}
