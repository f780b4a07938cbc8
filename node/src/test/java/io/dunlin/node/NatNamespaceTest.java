package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.PeerPath.State;
import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a node behind one-to-one NAT whose public address is configured only for gossip:
 * <pre>
 *   w1 10.0.0.2                                                                   w2 10.0.0.3
 *      │                                                                             │
 *   h1: node a, 192.168.39.1 ── 192.168.39.20, nat, 10.99.0.1 ── inside: node b, 10.99.0.2
 * </pre>
 */
@Timeout(120)
@Tag("slow")
class NatNamespaceTest {
    private static final String RULES = """
            table ip nat {
              chain pre { type nat hook prerouting priority -100; ip daddr 192.168.39.20 dnat to 10.99.0.2; }
              chain post { type nat hook postrouting priority 100; ip saddr 10.99.0.2 snat to 192.168.39.20; }
            }
            """;

    private Hosts hosts;

    @BeforeEach
    void buildTheNetworks() {
        Hosts.assumePossible("nft");
        hosts = new Hosts(1500);
        NamespaceLab lab = hosts.lab()
                .host("h1", "192.168.39.1/24")
                .host("nat", "192.168.39.20/24")
                .namespace("inside");
        lab.ip("nat", "link", "add", "lan", "type", "veth", "peer", "name", "wan");
        lab.ip("nat", "link", "set", "wan", "netns", lab.path("inside").toString());
        lab.ip("nat", "address", "add", "10.99.0.1/24", "dev", "lan");
        lab.ip("nat", "link", "set", "lan", "up");
        lab.ip("inside", "address", "add", "10.99.0.2/24", "dev", "wan");
        lab.ip("inside", "link", "set", "wan", "up");
        lab.ip("inside", "route", "add", "default", "via", "10.99.0.1");
        lab.run("nat", "bash", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward").orFail();
        lab.run("nat", "nft", RULES).orFail();
    }

    @AfterEach
    void tearDown() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workloadsReachEachOtherThroughNat(boolean isEncrypted) throws IOException {
        var gossip = GossipConfig.named("a").listen("192.168.39.1");
        var natted = GossipConfig.named("b")
                .listen("10.99.0.2")
                .advertise("192.168.39.20")
                .join("192.168.39.1");
        var network = NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24");
        if (isEncrypted) {
            var key = "k".repeat(32).getBytes(UTF_8);
            gossip = gossip.encrypted(KeyRing.of(key));
            natted = natted.encrypted(KeyRing.of(key));
            network = network.encrypted();
        }
        OverlayNode a =
                hosts.start("h1", NodeConfig.named("a").dataPath("192.168.39.1").gossip(gossip));
        OverlayNode b = hosts.start(
                "inside", NodeConfig.named("b").dataPath("10.99.0.2").gossip(natted));
        hosts.attach(a.network(network), "w1", "10.0.0.2");
        hosts.attach(b.network(network), "w2", "10.0.0.3");
        Await.await(
                () -> a.peers().all() + " " + b.peers().all() + " " + a.keys() + b.keys(),
                () -> isOpen(a, "b") && isOpen(b, "a") && (!isEncrypted || areKeyed(a) && areKeyed(b)));
        assertThat(hosts.reaches("w1", "10.0.0.3")).isTrue();
        assertThat(hosts.reaches("w2", "10.0.0.2")).isTrue();
    }

    private static boolean isOpen(OverlayNode node, String peer) {
        return node.peers()
                .find(peer)
                .filter(found -> found.path().state() == State.OPEN)
                .isPresent();
    }

    private static boolean areKeyed(OverlayNode node) {
        return node.keys().orElseThrow().peers() > 0;
    }
}
