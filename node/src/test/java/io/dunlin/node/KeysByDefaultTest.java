package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.packet.path.Associations;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests what a node without managers does when its configuration says nothing about encryption. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class KeysByDefaultTest {
    private static final String PREFIX = "127.0.231.";
    private static final NetworkSpec SHOP = NetworkSpec.named("shop").vni(4096).subnet("10.0.0.0/24");
    private static final RemoteSpec KERNEL =
            RemoteSpec.named("kernel").address("10.0.0.9").vtep(PREFIX + 9);

    private final LoopbackNodes loopback = new LoopbackNodes();

    private NodeConfig keyless(int number) {
        return loopback.config("n" + number, PREFIX + number).gossip(loopback.gossip("n" + number));
    }

    private NodeConfig keyed(int number) {
        return keyless(number)
                .gossip(loopback.gossip("n" + number)
                        .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8))));
    }

    @Test
    void gossipWithoutAKeyStartsOnlyOnLoopbackOrWithTheOptOut() throws IOException {
        NodeConfig exposed = keyless(1).gossip(loopback.gossip("n1").advertise("192.0.2.1"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OverlayNode.start(exposed))
                .withMessageContaining("overlay-node keys create cluster.key");
        OverlayNode.start(exposed.plaintext()).close();

        try (var node = OverlayNode.start(keyless(1))) {
            assertThat(node.network(SHOP).spec().encryption()).isEqualTo(NetworkSpec.Encryption.LOOPBACK);
            assertThat(node.health().problems()).isEmpty();
        }
    }

    @Test
    void theOptOutOfANodeIsOnlyTheDefaultOfItsNetworks() throws IOException {
        try (var node = OverlayNode.start(keyed(1))) {
            assertThat(node.network(SHOP).mtu()).isEqualTo(1408);
        }
        try (var node = OverlayNode.start(keyed(1).plaintext())) {
            assertThat(node.network(SHOP).mtu()).isEqualTo(1450);
            assertThat(node.network(NetworkSpec.named("safe").encrypted()).mtu())
                    .isEqualTo(1408);
        }
        try (var node = OverlayNode.start(keyless(1).plaintext())) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> node.network(SHOP.encrypted()))
                    .withMessageContaining("has no key");
            node.associate(Associations.with(PREFIX + 9, 0x8000_0011, 0x8000_0022));
            assertThat(node.network(SHOP.encrypted()).mtu()).isEqualTo(1408);
        }
    }

    @Test
    void aRemoteWithoutKeysIsRefused() throws IOException {
        try (var node = OverlayNode.start(keyed(1))) {
            OverlayNetwork shop = node.network(SHOP);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> shop.remote(KERNEL))
                    .withMessageContaining("mark the network as plaintext");

            node.associate(Associations.with(PREFIX + 9, 0x8000_0011, 0x8000_0022));
            assertThat(shop.remote(KERNEL).spec()).isEqualTo(KERNEL);
        }
    }

    @Test
    void anExplicitlyEncryptedNetworkIsUnhealthyUntilItsRemoteHasKeys() throws IOException {
        try (var node = OverlayNode.start(loopback.config("n1", PREFIX + 1))) {
            OverlayNetwork shop = node.network(SHOP.encrypted());
            assertThat(node.health().problems()).isEmpty();

            var _ = shop.remote(KERNEL);
            assertThat(node.health().problems())
                    .extracting(Problem::detail)
                    .singleElement()
                    .asString()
                    .contains("plaintext");

            node.associate(Associations.with(PREFIX + 9, 0x8000_0011, 0x8000_0022));
            assertThat(node.health().problems()).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void aPeerThatRunsTheNetworkInPlaintextIsAProblem() throws IOException, InterruptedException {
        try (var first = loopback.start(keyed(1));
                var second = loopback.start(keyed(2))) {
            var _ = first.network(SHOP.plaintext())
                    .attach(EndpointSpec.named("db").address("10.0.0.2").sockets());
            OverlayNetwork shop = second.network(SHOP);
            Endpoint web =
                    shop.attach(EndpointSpec.named("web").address("10.0.0.3").sockets());
            assertThat(shop.spec().isEncrypted()).isTrue();

            await(
                    () -> second.health().problems().toString(),
                    () -> second.health().problems().stream()
                            .anyMatch(problem -> problem.detail().contains("node n1 runs it in plaintext")));
            assertThat(shop.peers().await("db", Duration.ofSeconds(30))).isPresent();
            assertThat(web.explain("db:80").toString()).contains("node n1 runs it in plaintext");
        }
    }
}
