package io.dunlin.daemon;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Resources;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.NodeRequests.Reload;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.overlay.Overlay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replaces the key file of each entrance that runs in this JVM. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class KeyFileEntrancesTest {
    private static final String ADDRESS = "127.0.239.1";
    private static final String OLD = "E".repeat(43) + "=";
    private static final String NEW = "Q".repeat(43) + "=";

    private final Resources running = new Resources();
    private final Path directory;
    private final Path keyFile;

    enum Entrance {
        NODE,
        OVERLAY,
        DAEMON
    }

    KeyFileEntrancesTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.keyFile = Files.writeString(Files.createTempFile(directory, "cluster", ".key"), OLD);
    }

    @AfterEach
    void stop() throws IOException {
        running.close();
    }

    private OverlayNode start(Entrance entrance, Resources owner) throws IOException {
        return switch (entrance) {
            case NODE -> {
                var node = OverlayNode.start(NodeConfig.named("n")
                        .dataPath(ADDRESS)
                        .socket(NodeConfig.SocketKind.PORTABLE)
                        .keyFile(keyFile));
                owner.add(node::close);
                yield node;
            }
            case OVERLAY -> {
                Overlay overlay =
                        Overlay.named("n").address(ADDRESS).keyFile(keyFile).start();
                owner.add(overlay);
                yield overlay.node();
            }
            case DAEMON -> {
                Path file = Files.writeString(
                        directory.resolve("node.yaml"), """
                        node: n
                        dataPath: {address: %s, socket: portable}
                        gossip: {keyFile: %s}
                        control: %s
                        """.formatted(ADDRESS, keyFile.getFileName(), socket()));
                Daemon daemon = Daemon.start(file, directory.resolve("state"), _ -> {});
                owner.add(daemon::close);
                yield daemon.node();
            }
        };
    }

    private Path socket() {
        return directory.resolve("run").resolve("n.sock");
    }

    private static KeyRing ring(OverlayNode node) {
        return Objects.requireNonNull(
                Objects.requireNonNull(node.config().gossip()).keyRing());
    }

    private static List<String> keys(OverlayNode node) {
        return ring(node).keys().stream()
                .map(key -> Base64.getEncoder().encodeToString(key.getEncoded()))
                .toList();
    }

    private static List<Problem> keyProblems(OverlayNode node) {
        return node.health().problems().stream()
                .filter(problem -> problem.subject().startsWith("key file"))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aReplacedKeyRetiresAndARestartRefusesIt(Entrance entrance) throws IOException {
        try (var first = new Resources()) {
            OverlayNode node = start(entrance, first);
            String fingerprint = ring(node).primary().fingerprint();
            Files.writeString(keyFile, NEW);
            await(() -> !keyProblems(node).isEmpty());
            assertThat(keys(node)).containsExactly(NEW, OLD);
            assertThat(keyProblems(node).toString()).contains(Problem.SECURITY, fingerprint);
        }
        OverlayNode node = start(entrance, running);
        assertThat(keys(node)).containsExactly(NEW);
        assertThat(keyProblems(node)).isEmpty();
    }

    @Test
    void aReloadAppliesTheFileAndNamesTheRetiringKey() throws IOException {
        OverlayNode node = start(Entrance.DAEMON, running);
        String fingerprint = ring(node).primary().fingerprint();
        try (var client = ControlClient.connect(socket())) {
            assertThat(client.sendAndWait(new Reload(false)).keyFile()).isNull();
            Files.writeString(keyFile, NEW);
            for (boolean isDryRun : List.of(false, true, false)) {
                assertThat(String.join(
                                "\n", client.sendAndWait(new Reload(isDryRun)).lines()))
                        .contains("key " + fingerprint + " has left the file")
                        .doesNotContain("EEEE", "QQQQ");
            }
        }
        assertThat(keys(node)).containsExactly(NEW, OLD);
    }
}
