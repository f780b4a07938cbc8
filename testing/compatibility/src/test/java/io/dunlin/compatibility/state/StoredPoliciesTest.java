package io.dunlin.compatibility.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Loopback;
import io.dunlin.compatibility.Release;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a node loads the access rules that a release stored. The release's {@code policies.txt} lists them. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class StoredPoliciesTest {
    private static final String FILE = "host3.policies";

    static List<Release> releases() {
        return Release.all().stream()
                .filter(release -> Files.exists(release.state().resolve(FILE)))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aNodeWithoutPeersLoadsEveryRule(Release release, @TempDir Path directory) throws IOException {
        Path file = Files.copy(release.state().resolve(FILE), directory.resolve(FILE));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        NodeConfig config = NodeConfig.named("host3")
                .dataPath(Loopback.address(4))
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(GossipConfig.named("host3").listen(Loopback.address(4)));
        List<String> found;
        try (OverlayNode node = OverlayNode.start(config, NodeOptions.DEFAULT.policyFile(file))) {
            found = node.network(NetworkSpec.named("backend")).policies().all().entrySet().stream()
                    .map(each -> each.getKey() + " allows " + each.getValue().rules() + ", audit "
                            + each.getValue().isAudit())
                    .sorted()
                    .toList();
        }
        Path expected = release.folder().resolve("policies.txt");
        // add-release has just archived the rules; afterwards the checksum protects the file
        if (!Files.exists(expected)) {
            Files.write(expected, found);
        }
        assertThat(found).as("rules of %s", release).isNotEmpty().isEqualTo(Files.readAllLines(expected));
    }
}
