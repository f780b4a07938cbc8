package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a node logs while another node's egress rules close and reopen its gateway. */
@Timeout(120)
@Tag("slow")
class GatewayLogNamespaceTest {
    private static final String RULES = "egress: {deny: [192.0.2.0/24]},";

    @TempDir
    private Path directory;

    /** The log holds back a repeated line for a minute, or until the node stops. */
    @Test
    void theLastLineAboutAReopenedGatewaySaysSo() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle();
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        assertThat(Machine.succeeds(
                        "keys", "create", directory.resolve("cluster.key").toString()))
                .isTrue();
        try (var lab = new NamespaceLab(1500)) {
            var holder = new Machine(lab, directory, 1);
            var host = new Machine(lab, directory, 2);
            try {
                holder.start("--config", configure(1, RULES).toString());
                await(holder::logTail, () -> holder.logText().contains("is ready"));
                host.start("--config", configure(2, RULES).toString());
                await(host::logTail, () -> host.logText().contains("is ready"));
                host.command(
                        "endpoint",
                        "attach",
                        "--name",
                        "app",
                        "--netns",
                        lab.path(host.workload()).toString(),
                        "--gateway");

                for (int i = 0; i < 2; i++) {
                    configure(2, "");
                    host.command("reload");
                    await(host::logTail, () -> host.logText().contains("has no gateway"));
                    configure(2, RULES);
                    host.command("reload");
                }
                host.stop();

                assertThat(host.logText().lines().filter(line -> line.contains("gateway")))
                        .last()
                        .asString()
                        .contains("network back has its gateway again");
            } finally {
                holder.kill();
                host.kill();
            }
        }
    }

    private Path configure(int number, String rules) throws IOException {
        return Files.writeString(directory.resolve("node" + number + ".yaml"), """
                node: h%d
                dataPath: {address: %s}
                gossip: {keyFile: cluster.key, join: [%s]}
                networks: [{%s name: back}]
                """.formatted(
                        number, Machine.address(number), Machine.address(1), rules));
    }
}
