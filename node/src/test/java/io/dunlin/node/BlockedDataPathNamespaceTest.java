package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.PeerPath.State;
import io.dunlin.testkit.Await;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests two hosts whose gossip works while a firewall on one of them blocks the data-path port:
 * <pre>
 *   h1: node a, 192.168.39.1 ── UDP 7946, TCP 7946 ── h2: node b, 192.168.39.2
 *                            ── UDP 4789 ─────────── ✗
 * </pre>
 */
@Timeout(120)
@Tag("slow")
class BlockedDataPathNamespaceTest {
    private Hosts hosts;

    @BeforeEach
    void needsAFirewall() {
        Hosts.assumePossible("nft");
        hosts = new Hosts(1500);
    }

    @AfterEach
    void tearDown() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    private OverlayNode start(String host, String name, String address) throws IOException {
        var gossip = GossipConfig.named(name).listen(address);
        return hosts.start(host, NodeConfig.named(name).dataPath(address).gossip(gossip.join("192.168.39.1")));
    }

    private static void awaitPath(OverlayNode node, String peer, State state) {
        Await.await(
                () -> node.name() + ": " + node.peers().all(),
                () -> node.peers()
                        .find(peer)
                        .filter(found -> found.path().state() == state)
                        .isPresent());
    }

    @Test
    void bothNodesDetectTheBlockAndTheRecovery() throws IOException {
        hosts.lab().host("h1", "192.168.39.1/24").host("h2", "192.168.39.2/24");
        OverlayNode a = start("h1", "a", "192.168.39.1");
        OverlayNode b = start("h2", "b", "192.168.39.2");
        awaitPath(a, "b", State.OPEN);
        awaitPath(b, "a", State.OPEN);

        hosts.lab().run("h2", "nft", "add table inet f").orFail();
        hosts.lab()
                .run("h2", "nft", "add chain inet f in { type filter hook input priority 0; }")
                .orFail();
        hosts.lab().run("h2", "nft", "add rule inet f in udp dport 4789 drop").orFail();
        awaitPath(a, "b", State.BLOCKED);
        awaitPath(b, "a", State.BLOCKED);
        assertThat(a.cluster().orElseThrow().members()).isEqualTo(2);

        hosts.lab().run("h2", "nft", "flush ruleset").orFail();
        awaitPath(a, "b", State.OPEN);
        awaitPath(b, "a", State.OPEN);
    }
}
