package io.dunlin.daemon.config;

import static io.dunlin.daemon.config.NodeFiles.GOOD;
import static io.dunlin.daemon.config.NodeFiles.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.TableLimits;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.KeysConfig;
import io.dunlin.node.PortPolicy;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the gossip and key rotation settings in the configuration file. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
class NodeFileGossipTest {
    private static GossipConfig gossip(String mapping) {
        var plan = NodeFile.parse("node.yaml", GOOD + "gossip: " + mapping + "\n");
        return Objects.requireNonNull(plan.node().gossip());
    }

    private static Path keyFile(Path directory, String content) throws IOException {
        Path file = Files.writeString(directory.resolve("keys"), content);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void readsEveryKeyOfGossip(@TempDir Path directory) throws IOException {
        Path keys = keyFile(directory, "AAECAwQFBgcICQoLDA0ODw==\n");

        GossipConfig gossip = gossip(
                "{listen: \"192.168.39.1:7000\", advertise: 203.0.113.1, join: [seed.example, \"10.1.1.2:7001\"],"
                        + " keyFile: " + keys + ", profile: wan, label: production, compression: false}");

        assertThat(gossip.name()).isEqualTo("host1");
        assertThat(gossip.listen()).isEqualTo(new HostPort("192.168.39.1", 7000));
        assertThat(gossip.advertise()).isEqualTo(new HostPort("203.0.113.1", 0));
        assertThat(gossip.seeds()).containsExactly(new HostPort("seed.example", 7946), new HostPort("10.1.1.2", 7001));
        assertThat(gossip.keyRing()).isNotNull();
        assertThat(gossip.profile()).isEqualTo(Profile.wan());
        assertThat(gossip.label()).isEqualTo("production");
        assertThat(gossip.compression()).isFalse();
        assertThat(gossip.tables()).isEqualTo(TableLimits.DEFAULT);
    }

    @Test
    void aDefaultPortThatTheFileSpellsOutIsFixed() {
        String file = "node: host1\ndataPath: {address: 192.168.39.1%s}\ngossip: {%s}\n";

        assertThat(ports(file.formatted("", ""))).isEqualTo(PortPolicy.AUTO);
        assertThat(ports(file.formatted("", "listen: 192.168.39.1"))).isEqualTo(PortPolicy.AUTO);
        assertThat(ports(file.formatted(", port: 4789", ""))).isEqualTo(PortPolicy.FIXED);
        assertThat(ports(file.formatted("", "listen: \"192.168.39.1:7946\""))).isEqualTo(PortPolicy.FIXED);
    }

    private static PortPolicy ports(String file) {
        return NodeFile.parse("node.yaml", file).options().ports();
    }

    @Test
    void gossipListensAtTheDataPathsAddress() {
        assertThat(gossip("{join: [192.168.39.2]}").listen()).isEqualTo(new HostPort("192.168.39.1", 7946));
        assertThat(NodeFile.parse("node.yaml", GOOD).node().gossip()).isNull();
    }

    @Test
    void rejectsInvalidGossipSettings() {
        assertRejected(
                GOOD + "gossip: {listen: 0.0.0.0}\n",
                "node.yaml:13: gossip: the listen address is a wildcard (0.0.0.0:7946): set \"advertise\" to the address that other nodes should use (e.g. advertise: 192.168.39.1)");
        assertRejected(
                GOOD + "gossip: {join: [\"10.1.1.2:x\"]}\n",
                "node.yaml:13: gossip.join[0]: \"10.1.1.2:x\": the port is not a number: expected HOST:PORT, as in"
                        + " 10.0.0.1:7946 or [fd00::1]:7946");
        assertRejected(
                GOOD + "gossip: {profile: fast}\n",
                "node.yaml:13: gossip.profile: \"fast\" is not a valid profile: expected one of lan, wan, local");
        assertRejected(
                GOOD + "gossip: {keyFile: /none/keys}\n",
                "node.yaml:13: gossip.keyFile: key file /none/keys does not exist: copy it from a member, or for a new cluster, create it with \"overlay-node keys create FILE\"");
        assertRejected(
                GOOD + "gossip: {seeds: []}\n",
                "node.yaml:13: unknown key \"gossip.seeds\": allowed here: gracePeriod, cluster, listen, advertise, join, keyFile,"
                        + " profile, label, compression");
    }

    @Test
    void everyGracePeriodThatIsTooLongNamesTheSameLimit() {
        for (String period : List.of("61m", "8761h", "99999999999999999999h")) {
            assertRejected(
                    GOOD + "gossip: {gracePeriod: " + period + "}\n",
                    "node.yaml:13: gossip.gracePeriod: " + period + " is too long: the maximum is 1h");
        }
    }

    @Test
    void readsTheClusterName() {
        var options = NodeFile.parse("node.yaml", GOOD + "gossip: {cluster: Shop, gracePeriod: 1m}\n")
                .options();

        assertThat(options.clusterName()).contains("shop");
        assertThat(options.gracePeriod()).hasMinutes(1);
        assertThat(NodeFile.parse("node.yaml", GOOD + "gossip: {}\n").options().clusterName())
                .isEmpty();
    }

    @Test
    void readsKeyRotationSettings(@TempDir Path directory) throws IOException {
        Path ring = keyFile(directory, "AQIDBAUGBwgJCgsMDQ4PEA==\n");
        String gossip = GOOD + "gossip: {join: [192.168.39.2], keyFile: " + ring + "}\n";
        var keys = NodeFile.parse("node.yaml", gossip + "keys: {every: 1h30m, ringFile: /var/lib/dunlin/ring}\n")
                .node()
                .keys();
        assertThat(keys)
                .isEqualTo(KeysConfig.DEFAULT.every(Duration.ofMinutes(90)).ringFile(Path.of("/var/lib/dunlin/ring")));
        assertThat(NodeFile.parse("node.yaml", gossip).node().keys()).isEqualTo(KeysConfig.DEFAULT);
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", gossip + "keys: {every: daily}\n"))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("\"daily\" is not a duration: expected a value such as 500ms, 10s or 1m30s");
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", gossip + "keys: {every: 5s}\n"))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("interval PT5S is not longer than the grace period PT30S");
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", GOOD + "keys: {every: 12h}\n"))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("key rotation requires encrypted gossip");
    }
}
