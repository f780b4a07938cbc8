package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Table;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.DropReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a SYN which overtakes the gossip about its endpoint needs no retransmission. */
@Tag("slow")
@Timeout(120)
class FirstConnectionTest {
    private static final NetworkSpec PLAIN =
            NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24");

    private final LoopbackNodes loopback = new LoopbackNodes();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSynIsDeliveredWhenItsSourceIsAnnounced(boolean isEncrypted) throws Exception {
        NetworkSpec spec = isEncrypted ? PLAIN.encrypted() : PLAIN.plaintext();
        try (var a = start("a", "127.0.61.1");
                var b = start("b", "127.0.61.2")) {
            Endpoint server = attach(a.network(spec), "server", "10.0.0.2");
            OverlayNetwork onB = b.network(spec);
            Endpoint known = attach(onB, "known", "10.0.0.3");
            await(() -> isReady(a) && isReady(b));
            LoopbackNodes.carries(known, server, 1);
            byte[] syn = Ipv4Packet.of("10.0.0.4", "10.0.0.2")
                    .carrying(Transport.tcp(40_000, 80, Transport.SYN, new byte[0], new byte[0]))
                    .bytes();

            // A node applies gossip under its lock, whereas its workers never take it.
            synchronized (a.parts().lock) {
                Endpoint client = attach(onB, "client", "10.0.0.4");
                assertThat(client.packets().write(ByteBuffer.wrap(syn))).isTrue();
                await(() -> a.stats().drops().getOrDefault(DropReason.SPOOFED_SOURCE, 0L) == 1);
            }

            assertThat(LoopbackNodes.read(server)).isEqualTo(syn);
        }
    }

    @Test
    void aPeerConfirmsOnlyTheEndpointsThatItHasApplied() throws Exception {
        try (var a = start("a", "127.0.61.1");
                var b = start("b", "127.0.61.2")) {
            a.network(PLAIN);
            OverlayNetwork onB = b.network(PLAIN);
            await(() -> isConfirmedByAll(b));
            Table stored = a.parts().membership.member().orElseThrow().table(EndpointRecord.TABLE);

            synchronized (a.parts().lock) {
                attach(onB, "new", "10.0.0.4");
                await(() -> stored.rows().size() == 1);
                for (int i = 0; i < 3; i++) {
                    assertThat(b.peers().synchronize()).containsEntry("a", false);
                }
            }

            await(() -> isConfirmedByAll(b));
            assertThat(a.cluster().orElseThrow().endpoints()).isOne();
        }
    }

    private OverlayNode start(String name, String address) throws IOException {
        return loopback.start(loopback.config(name, address)
                .gossip(loopback.gossip(name)
                        .encrypted(KeyRing.of("k".repeat(16).getBytes(UTF_8)))));
    }

    private static boolean isConfirmedByAll(OverlayNode node) {
        try {
            Map<String, Boolean> answers = node.peers().synchronize();
            return !answers.isEmpty() && !answers.containsValue(false);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean isReady(OverlayNode node) {
        return node.cluster().orElseThrow().endpoints() == 1
                && node.keys().orElseThrow().peers() == 1
                && node.waitsFor().isEmpty();
    }

    private static Endpoint attach(OverlayNetwork network, String name, String address) throws IOException {
        return network.attach(EndpointSpec.named(name).address(address).inMemory());
    }
}
