package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.KeyRing;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests nodes whose application closes the gossip key ring right after the start. */
@Timeout(120)
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class ClosedKeyRingTest {
    private static final NetworkSpec SECURE =
            NetworkSpec.named("secure").vni(4096).subnet("10.0.0.0/24").encrypted();

    private final LoopbackNodes loopback = new LoopbackNodes();

    private OverlayNode start(String name, String address) throws IOException {
        try (var ring = KeyRing.of("0123456789abcdef0123456789abcdef".getBytes(US_ASCII))) {
            return loopback.start(
                    loopback.config(name, address).gossip(loopback.gossip(name).encrypted(ring)));
        }
    }

    private static Endpoint attach(OverlayNetwork network, String name, String address) throws IOException {
        return network.attach(EndpointSpec.named(name).address(address).inMemory());
    }

    @Test
    void theyJoinAndEncryptAndTheKeyIsWipedWithTheNode() throws Exception {
        KeyRing.Key key;
        try (var a = start("a", "127.0.196.1");
                var b = start("b", "127.0.196.2")) {
            key = requireNonNull(requireNonNull(a.config().gossip()).keyRing()).primary();
            OverlayNetwork onA = a.network(SECURE);
            OverlayNetwork onB = b.network(SECURE);
            Endpoint from = attach(onA, "from", "10.0.0.2");
            Endpoint to = attach(onB, "to", "10.0.0.3");
            assertThat(onA.peers().await("to", Duration.ofSeconds(60))).isPresent();
            assertThat(onB.peers().await("from", Duration.ofSeconds(60))).isPresent();
            await(() -> a.waitsFor().isEmpty() && b.waitsFor().isEmpty());

            LoopbackNodes.carries(from, to, 7);

            assertThat(a.stats().errors()).isEmpty();
        }
        assertThat(key.getEncoded()).isNull();
    }
}
