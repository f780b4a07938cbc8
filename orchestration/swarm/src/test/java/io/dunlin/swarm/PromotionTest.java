package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.NodeConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("slow")
class PromotionTest {
    private static final String PREFIX = "127.0.47.";

    @TempDir
    Path directory;

    private SwarmConfig config(int host) {
        NodeConfig node = NodeConfig.named("host" + host)
                .dataPath(PREFIX + host)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
        return SwarmConfig.of(node, directory.resolve("host" + host)).listen(PREFIX + host);
    }

    private SwarmNode join(int host, SwarmNode manager) throws IOException {
        return SwarmNode.join(config(host), manager.joinToken(SwarmRole.WORKER), PREFIX + 1);
    }

    private static boolean areAllReachable(Swarm swarm) {
        try {
            return swarm.member("host2").isReachable() && swarm.member("host3").isReachable();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @SuppressWarnings("try") // The first manager is closed early on purpose.
    void theFirstManagerMayStopAsSoonAsTwoOthersAreListedAsReachable() throws IOException {
        try (SwarmNode first = SwarmNode.init(config(1));
                SwarmNode second = join(2, first);
                SwarmNode _ = join(3, first)) {
            first.swarm().setRole("host2", SwarmRole.MANAGER, true);
            first.swarm().setRole("host3", SwarmRole.MANAGER, true);
            await(() -> areAllReachable(first.swarm()));

            first.close();

            await(() -> isLed(second.swarm()));
            SwarmNetwork created = second.swarm().createNetwork(SwarmNetworkSpec.named("decided"));
            assertThat(created.name()).isEqualTo("decided");
        }
    }

    private static boolean isLed(Swarm swarm) {
        try {
            return swarm.member("host2").isLeader() || swarm.member("host3").isLeader();
        } catch (IOException _) {
            return false; // The election is still in progress.
        }
    }
}
