package io.dunlin.node;

import static io.dunlin.node.LoopbackNodes.carries;
import static io.dunlin.node.RelayCapture.readable;
import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.ipsec.rotation.internal.KeyProtection;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that a relay cannot read what it forwards. A firewall blocks the data path between nodes b and c, so node a
 * relays their packets. The attacker has those packets, the relay's own security associations, the gossip key, and
 * every gossip packet of the cluster, which reveals the cluster keys and the boot IDs.
 */
@Timeout(180)
@Tag("slow")
class RelayCaptureNamespaceTest {
    private static final String RELAY = "192.168.39.1";
    private static final String B = "192.168.39.2";
    private static final String C = "192.168.39.3";
    private static final byte[] JOIN_KEY = "k".repeat(32).getBytes(UTF_8);
    private static final int PACKETS = 20;
    private static final int STATIC_SPI = 0x8000_0001;

    @Test
    void everythingThatTheRelayHoldsDecryptsNothingUnlessTheKeyExchangeIsLeftOut() throws Exception {
        Hosts.assumePossible("nft", "tcpdump");
        try (var hosts = new Hosts(1500)) {
            var lab = hosts.lab().host("a", RELAY + "/24").host("b", B + "/24").host("c", C + "/24");
            for (String host : List.of("b", "c")) {
                lab.run(host, "nft", """
                        table ip wall {
                          chain in { type filter hook input priority 0; ip saddr { %s, %s } udp dport 4789 drop; }
                        }
                        """.formatted(B, C)).orFail();
            }
            var capture = new RelayCapture(lab, RELAY);
            OverlayNode a = start(hosts, "a", RELAY);
            OverlayNode b = start(hosts, "b", B);
            OverlayNode c = start(hosts, "c", C);
            attach(a, "10.0.2.2");
            Endpoint atB = attach(b, "10.0.2.3");
            Endpoint atC = attach(c, "10.0.2.4");
            await(() -> b.paths().all() + " " + c.paths().all(), () -> isRelayed(b, c) && isRelayed(c, b));
            assertThat(b.keyProtection()).containsEntry("c", KeyProtection.PAIRWISE);

            for (int i = 1; i <= PACKETS; i++) {
                carries(atB, atC, i);
                carries(atC, atB, i);
            }
            await(() -> capture.relayed().size() >= 2 * PACKETS);
            List<byte[]> packets = capture.relayed();
            RelayCapture.Revealed revealed = capture.read(JOIN_KEY);
            assertThat(revealed.bootIds()).containsOnlyKeys("a", "b", "c");
            assertThat(revealed.fragments()).as("four for each pair").isGreaterThanOrEqualTo(12);
            long epoch = a.keys().orElseThrow().epoch();
            assertThat(revealed.ringKeys()).containsKey(epoch);
            var stolen = new ArrayList<>(revealed.deriveAll());
            stolen.addAll(keysOf(a));
            assertThat(keysOf(a)).hasSizeGreaterThanOrEqualTo(4);

            assertThat(readable(packets, stolen)).isZero();
            assertThat(readable(packets, keysOf(b)))
                    .as("with an end's own keys")
                    .isEqualTo(packets.size());

            // The control: the same path, with the keys that the two nodes would derive without their exchange.
            b.associate(associations(C, revealed.derive(epoch, "b", "c"), revealed.derive(epoch, "c", "b")));
            c.associate(associations(B, revealed.derive(epoch, "c", "b"), revealed.derive(epoch, "b", "c")));
            for (int i = 1; i <= PACKETS; i++) {
                carries(atB, atC, i);
                carries(atC, atB, i);
            }
            await(() -> control(capture).size() >= 2 * PACKETS);
            capture.stop();
            assertThat(readable(control(capture), stolen))
                    .isEqualTo(control(capture).size());
        }
    }

    private static OverlayNode start(Hosts hosts, String name, String address) throws IOException {
        var gossip = GossipConfig.named(name)
                .listen(address)
                .profile(Profile.local())
                .encrypted(KeyRing.of(JOIN_KEY));
        var config =
                NodeConfig.named(name).dataPath(address).gossip(address.equals(RELAY) ? gossip : gossip.join(RELAY));
        return hosts.start(name, config, NatLab.OPTIONS);
    }

    private static Endpoint attach(OverlayNode node, String address) throws IOException {
        return node.network(NatLab.ENCRYPTED)
                .attach(EndpointSpec.named(node.name()).address(address).inMemory());
    }

    private static boolean isRelayed(OverlayNode from, OverlayNode to) {
        return from.cluster().orElseThrow().endpoints() == 2
                && from.keys().orElseThrow().peers() == 2
                && from.paths()
                        .find(to.name())
                        .filter(path -> "a".equals(path.relay()))
                        .isPresent();
    }

    /** Returns the keys of all of a node's security associations. */
    private static List<String> keysOf(OverlayNode node) {
        return Pattern.compile("0x([0-9a-f]{40})")
                .matcher(String.join("\n", node.revealAssociations()))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static List<byte[]> control(RelayCapture capture) {
        return capture.relayed().stream()
                .filter(packet -> ByteBuffer.wrap(packet).getInt() == STATIC_SPI)
                .toList();
    }

    private static SecurityAssociations associations(String peer, String outboundKey, String inboundKey) {
        var spi = new Spi(STATIC_SPI);
        var outbound = new OutboundSa(spi, new SaKey(HexFormat.of().parseHex(outboundKey)), true, 1 << 20);
        var inbound = new InboundSa(spi, new SaKey(HexFormat.of().parseHex(inboundKey)), true, true, 4032);
        IpAddress vtep = IpAddress.parse(peer);
        return new SecurityAssociations(
                List.of(new SecurityAssociations.Outbound(vtep, 0, outbound)),
                List.of(new SecurityAssociations.Inbound(vtep, inbound)));
    }
}
