package io.dunlin.compatibility.cluster;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dunlin.compatibility.BuiltRelease;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.compatibility.Javac;
import io.dunlin.compatibility.Loopback;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a network with access rules that a node of a release without them joins later. */
@Timeout(180)
@Tag("slow")
class PolicyAndReleasedNodeTest {
    private static final String PROGRAM = "io/dunlin/compatibility/cluster/ClusterNode.java";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.2.0"})
    @Tag(BuiltRelease.OLDER_TAG)
    void theReleasedNodeKeepsWorkingAndIsReported(BuiltRelease release) throws IOException, InterruptedException {
        Path program = Files.createDirectory(directory.resolve("program"));
        var classPath = new ArrayList<Path>(List.of(program));
        classPath.addAll(release.jars());
        classPath.addAll(ClassPath.libraries());
        Javac.compile(Map.of(PROGRAM, Files.readString(Path.of("src/test/java", PROGRAM))), classPath, program);
        Path key = Files.copy(release.archive().state().resolve("gossip.key"), directory.resolve("gossip.key"));

        try (OverlayNode node = OverlayNode.start(config(key))) {
            OverlayNetwork network = node.network(NetworkSpec.named("backend").encrypted());
            network.policies().set("web", AccessPolicy.allowFrom("api"));
            try (var old = RunningNode.start(classPath, 2, 1, directory)) {
                await(() -> network.peers().find("host2.web").isPresent());
                assertThat(old.ask("backends")).isEqualTo("host2.web HEALTHY");
                assertThat(node.health().problems().toString()).contains("ignores rules", "host2");
                assertThatIllegalStateException()
                        .isThrownBy(() -> network.policies().set("db", AccessPolicy.allowFrom("web")))
                        .withMessageContaining("host2; upgrade them");
                old.leave();
            }
            await(() -> !node.health().problems().toString().contains("ignores rules"));
            network.policies().set("db", AccessPolicy.allowFrom("web"));
        }
    }

    private static NodeConfig config(Path key) throws IOException {
        return NodeConfig.named("host1")
                .dataPath(Loopback.address(1))
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(GossipConfig.named("host1")
                        .listen(Loopback.address(1))
                        .profile(Profile.local())
                        .encrypted(KeyRing.of(
                                Base64.getDecoder().decode(Files.readString(key).strip()))));
    }
}
