package io.dunlin.compatibility.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Release;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.state.addresses.StoredAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts a node with the pools file of each release before 0.8.0, in which the network "plain" is not encrypted. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class StoredPlaintextNetworksTest {
    private static final String ADDRESS = "127.0.77.1";
    private static final IpamConfig RANGES =
            IpamConfig.of().pool("10.20.0.0/16", 26).pool("10.30.0.0/16", 26);

    static List<Release> releases() {
        return Release.all().stream()
                .takeWhile(release -> !release.name().equals("0.8.0"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theNetworkBecomesEncryptedAndKeepsItsAddresses(Release release, @TempDir Path directory) throws IOException {
        Path file = Files.copy(release.state().resolve("host1.pools"), directory.resolve("host1.pools"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        List<String> before = describe(file);
        assertThat(before).anyMatch(line -> line.matches("network plain: .*encrypted false.*"));

        NodeConfig config = NodeConfig.named("host1")
                .dataPath(ADDRESS)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(GossipConfig.named("host1")
                        .listen(ADDRESS + ":0")
                        .profile(Profile.local())
                        .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8))))
                .pools(PoolsConfig.DEFAULT.ranges(RANGES).stateFile(file));
        try (var node = OverlayNode.start(config)) {
            OverlayNetwork network = node.network(NetworkSpec.named("plain"));
            assertThat(network.spec().isEncrypted()).isTrue();
            Endpoint db = network.attach(EndpointSpec.named("host1.db").inMemory());
            assertThat(before).contains("  host1.db of host1 has " + db.spec().addresses());
        }

        assertThat(describe(file))
                .isEqualTo(before.stream()
                        .map(line -> line.replace("encrypted false", "encrypted true"))
                        .toList());
    }

    /** Returns the networks without their dates, and the allocations. */
    private static List<String> describe(Path file) throws IOException {
        return new StoredAddresses(file, "host1", Set.of())
                .lines().stream()
                        .filter(line -> line.startsWith("network ") || line.contains(" has "))
                        .map(line -> line.replaceFirst(", since .*", ""))
                        .toList();
    }
}
