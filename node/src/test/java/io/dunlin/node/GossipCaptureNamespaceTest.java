package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.crypto.Hkdf;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.ipsec.rotation.internal.KeyRingFile;
import io.dunlin.node.state.keys.ClusterKeys;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks which gossip traffic an eavesdropper who has the join key can decrypt:
 * <pre>
 *   h1 node A, 192.168.39.1 ---- bridge ---- h2 node B, 192.168.39.2
 *                                  | capture
 * </pre>
 */
@Timeout(120)
@Tag("slow")
class GossipCaptureNamespaceTest {
    private static final int ENOUGH = 150;
    private static final byte[] JOIN_KEY = "k".repeat(16).getBytes(UTF_8);

    @TempDir
    private Path directory;

    private OverlayNode start(Hosts hosts, String host, String address, String... seeds) throws IOException {
        return hosts.start(
                host,
                NodeConfig.named(host)
                        .dataPath(address)
                        .gossip(GossipConfig.named(host)
                                .listen(address)
                                .profile(Profile.local())
                                .encrypted(KeyRing.of(JOIN_KEY))
                                .join(seeds))
                        .keys(new KeysConfig(
                                RotationConfig.DEFAULT.waiting(
                                        Duration.ofSeconds(2), Duration.ofMillis(300), Duration.ofSeconds(1)),
                                ring(host))));
    }

    private Path ring(String host) {
        return directory.resolve(host + ".ring");
    }

    /**
     * Returns whether the rotation is complete: both nodes have only the key of this epoch, and each knows that of the
     * other.
     */
    private boolean isSettled(long epoch, OverlayNode... nodes) {
        for (OverlayNode node : nodes) {
            KeysStatus keys = node.keys().orElseThrow();
            if (keys.epoch() != epoch || keys.peers() != 1 || !keys.waitingFor().isEmpty()) {
                return false;
            }
        }
        return gossipKeys("h1").size() == 1 && gossipKeys("h2").size() == 1;
    }

    private List<byte[]> gossipKeys(String host) {
        try (var ring = new KeyRingFile(ring(host)).read().orElseThrow()) {
            return ring.derived(ClusterKeys.GOSSIP).stream()
                    .map(key -> Hkdf.derive(JOIN_KEY, new byte[0], key.length, key))
                    .toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Captures the join of two members that only gossip. It shows that the capture can decrypt a stream at all. */
    private static GossipCapture capturePlainJoin(NamespaceLab lab) throws Exception {
        var capture = new GossipCapture(lab, GossipConfig.DEFAULT_PORT);
        try (var _ = startMember(lab, "h1", "192.168.39.1");
                Gossip second = startMember(lab, "h2", "192.168.39.2", "192.168.39.1")) {
            await(() -> second.members().size() == 2 && capture.all().streams() >= 2);
        }
        capture.stop();
        return capture;
    }

    private static Gossip startMember(NamespaceLab lab, String host, String address, String... seeds)
            throws IOException {
        var config = GossipConfig.named(host)
                .listen(address)
                .encrypted(KeyRing.of(JOIN_KEY))
                .join(seeds);
        return NetworkNamespace.of(lab.path(host)).call(() -> Gossip.start(config));
    }

    @Test
    void gossipIsEncryptedWithRotatingKeysAndNotWithTheJoinKey() throws Exception {
        Hosts.assumePossible("tcpdump");
        try (var hosts = new Hosts(1500)) {
            NamespaceLab lab = hosts.lab().host("h1", "192.168.39.1/24").host("h2", "192.168.39.2/24");
            assertThat(capturePlainJoin(lab).decryptableBy(KeyRing.of(JOIN_KEY)).streams())
                    .as("streams captured during a join without a link")
                    .isGreaterThanOrEqualTo(2);

            var joining = new GossipCapture(lab, GossipConfig.DEFAULT_PORT);
            OverlayNode a = start(hosts, "h1", "192.168.39.1");
            OverlayNode b = start(hosts, "h2", "192.168.39.2", "192.168.39.1");
            await(() -> isSettled(1, a, b));
            await(() -> joining.links().size() >= 2); // the capture lags behind the traffic
            joining.stop();

            a.rotateKeys();
            await(() -> isSettled(2, a, b));
            var capture = new GossipCapture(lab, GossipConfig.DEFAULT_PORT);
            capture.ignore(joining.links()); // The link of the join has session keys, and stays open for a while.
            var keys = new ArrayList<>(gossipKeys("h1"));
            b.rotateKeys(); // the third key is distributed during the capture
            await(() -> isSettled(3, a, b));
            keys.addAll(gossipKeys("h2"));
            await(() -> capture.size() >= ENOUGH && capture.all().streams() >= 2);
            capture.stop();

            assertThat(capture.decryptableBy(KeyRing.of(JOIN_KEY))).isEqualTo(new GossipCapture.Counts(0, 0));
            assertThat(capture.decryptableBy(KeyRing.of(keys.get(0), keys.get(1))))
                    .isEqualTo(capture.all());
            assertThat(capture.decryptableBy(KeyRing.of(keys.get(1))).packets())
                    .as("packets decrypted by only the third key")
                    .isBetween(1, capture.all().packets() - 1);
        }
    }
}
