package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.rotation.RotationConfig;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Configures nodes of an encrypted cluster that rotate their keys about every two seconds. */
final class FastKeys {
    private static final RotationConfig ROTATION = RotationConfig.DEFAULT
            .waiting(Duration.ofMillis(1000), Duration.ofMillis(200), Duration.ofMillis(800))
            .every(Duration.ofMillis(1100));

    private FastKeys() {}

    /**
     * Returns a node's configuration.
     *
     * @param seed the address to join, or empty for the first node
     */
    static NodeConfig node(String name, String dataPath, String seed, @Nullable Path ringFile) {
        var gossip = GossipConfig.named(name)
                .listen(dataPath)
                .profile(Profile.local())
                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
        return NodeConfig.named(name)
                .dataPath(dataPath)
                .gossip(seed.isEmpty() ? gossip : gossip.join(seed))
                .keys(new KeysConfig(ROTATION, ringFile));
    }
}
