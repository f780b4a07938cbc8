package io.dunlin.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the daemon inside the test's JVM, on the loopback interface and without privileges. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class DaemonTest {
    private static final String BACKEND = "{name: backend, vni: 4096, subnets: [10.0.0.0/24]}";

    private final List<String> log = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    private Path write(int host, int mtu, String networks) throws IOException {
        return Files.writeString(
                directory.resolve("node" + host + ".yaml"), """
                node: host%d
                dataPath: {address: 127.0.99.%d, mtu: %d, socket: portable}
                control: %s
                networks: [%s]
                """.formatted(host, host, mtu, socket(host), networks));
    }

    private Path socket(int host) {
        return directory.resolve("run").resolve(host + ".sock");
    }

    private Daemon start(Path file) throws IOException {
        return Daemon.start(file, directory.resolve(file.getFileName() + ".state"), log::add);
    }

    private static List<String> networks(Daemon daemon) {
        return daemon.node().networks().stream().map(each -> each.spec().name()).toList();
    }

    @Test
    void accessRulesSurviveARestart() throws IOException {
        AccessPolicy policy = AccessPolicy.allowFrom("api:5432");
        try (Daemon daemon = start(write(1, 1500, BACKEND))) {
            daemon.node().networks().getFirst().policies().set("db", policy);
        }

        try (Daemon daemon = start(write(1, 1500, BACKEND))) {
            assertThat(daemon.node().networks().getFirst().policies().get("db")).isEqualTo(policy);
        }
    }

    @Test
    void reloadAppliesOnlyTheDifferences() throws IOException {
        try (Daemon daemon = start(write(1, 1500, BACKEND))) {
            assertThat(log).contains("node host1 is ready");
            OverlayNetwork backend = daemon.node().networks().getFirst();

            write(1, 1500, BACKEND + ", {name: front, vni: 4097, subnets: [10.0.1.0/24], services: [{name: web}]}");
            assertThat(daemon.reload()).isEmpty();

            assertThat(networks(daemon)).containsExactly("backend", "front");
            assertThat(daemon.node().networks().getFirst()).isSameAs(backend);
            assertThat(daemon.node().networks().getLast().services().own("web")).isPresent();
        }
    }

    @Test
    void reloadNamesTheSettingsThatNeedARestart() throws IOException {
        try (Daemon daemon = start(write(1, 1500, BACKEND))) {
            write(1, 1400, BACKEND);

            assertThat(daemon.reload()).containsExactly("dataPath.mtu");
        }
    }

    @Test
    void aFailedReloadChangesNothing() throws IOException {
        Path file = write(1, 1500, BACKEND);
        try (Daemon daemon = start(file)) {
            write(1, 1500, "{name: front, vni: none}");
            assertThatThrownBy(daemon::reload)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("node1.yaml:4");
            Files.delete(file);
            assertThatThrownBy(daemon::reload).isInstanceOf(IOException.class).hasMessageContaining("node1.yaml");

            assertThat(networks(daemon)).containsExactly("backend");
        }
    }

    @Test
    void closeReleasesEverythingAndIsIdempotent() throws IOException {
        Path file = write(1, 1500, BACKEND);
        Daemon daemon = start(file);
        assertThat(socket(1)).exists();

        daemon.close();

        assertThat(socket(1)).doesNotExist();
        assertThatThrownBy(daemon::node).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(daemon::reload).isInstanceOf(IllegalStateException.class);
        try (Daemon again = start(file)) {
            daemon.close();
            assertThat(socket(1)).exists();
            assertThat(networks(again)).containsExactly("backend");
        }
    }

    @Test
    void twoDaemonsShareAJvm() throws IOException {
        try (Daemon first = start(write(1, 1500, BACKEND));
                Daemon second = start(write(2, 1500, ""))) {
            assertThat(networks(first)).containsExactly("backend");
            assertThat(networks(second)).isEmpty();
        }
    }

    @Test
    void aFailedStartLeavesNothingBehind() throws IOException {
        Path file = write(1, 1500, BACKEND);
        try (var _ = new DatagramSocket(
                NodeConfig.VXLAN_PORT, IpAddress.parse("127.0.99.1").toInetAddress())) {
            assertThatThrownBy(() -> start(file))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("4789");
        }

        assertThat(socket(1)).doesNotExist();
        start(file).close();
    }

    @Test
    void malformedYamlIsAnInvalidArgument() throws IOException {
        Path file = write(1, 1500, "{name: ");

        assertThatThrownBy(() -> start(file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("node1.yaml");
    }
}
