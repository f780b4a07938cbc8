package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.vxlan.packet.DropReason;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that receives no announcements must not mistake the next holder of an address for the previous one. */
@Timeout(120)
@Tag("slow")
class ReusedAddressTest {
    private static final String PREFIX = "127.0.232.";
    private static final InetSocketAddress DB = new InetSocketAddress("10.0.0.10", 53);

    @ParameterizedTest(name = "encrypted: {0}")
    @ValueSource(booleans = {false, true})
    void theNextHolderOfAnAddressIsNotAdmittedAsThePreviousOne(boolean isEncrypted) throws Exception {
        NetworkSpec plain = NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24");
        NetworkSpec spec = isEncrypted ? plain : plain.plaintext();
        try (OverlayNode one = start("one", 1);
                OverlayNode two = start("two", 2)) {
            OverlayNetwork here = one.network(spec);
            OverlayNetwork there = two.network(spec);
            here.policies().set("db", AccessPolicy.allowFrom("api"));
            OverlayDatagramSocket server = here.attach(endpoint("db", 10)).datagramSocket(DB.getPort());
            Endpoint api = there.attach(endpoint("api", 11));
            assertThat(here.peers().await("api.1", Duration.ofMinutes(1))).isPresent();
            assertThat(there.peers().await("db.1", Duration.ofMinutes(1))).isPresent();
            await(() -> !isEncrypted
                    || one.keyProtection().size() + two.keyProtection().size() == 2);

            // While its lock is held, the node applies no gossip, but its data path keeps running.
            synchronized (one.parts().lock) {
                send(api, "allowed");
                assertThat(receive(server)).isEqualTo("allowed");
                api.close();

                try (Endpoint other = there.attach(endpoint("other", 11))) {
                    send(other, "forbidden");
                    await(() -> "drops: " + one.stats().drops(), () -> hasDropped(one));
                }
                send(there.attach(endpoint("api", 11)), "allowed again");
                assertThat(receive(server)).isEqualTo("allowed again");
            }
        }
    }

    private static boolean hasDropped(OverlayNode node) {
        return node.stats().drops().containsKey(DropReason.SPOOFED_SOURCE);
    }

    private static EndpointSpec endpoint(String service, int host) {
        return EndpointSpec.named(service + ".1")
                .service(service)
                .address("10.0.0." + host)
                .sockets();
    }

    private static void send(Endpoint from, String text) throws IOException {
        from.datagramSocket(0).send(text.getBytes(StandardCharsets.UTF_8), DB);
    }

    private static String receive(OverlayDatagramSocket socket) throws IOException {
        return new String(socket.receive(Duration.ofMinutes(1)).toBytes(), StandardCharsets.UTF_8);
    }

    private static OverlayNode start(String name, int host) throws IOException {
        GossipConfig gossip = GossipConfig.named(name)
                .listen(PREFIX + host)
                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
        return OverlayNode.start(NodeConfig.named(name)
                .dataPath(PREFIX + host)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(host == 1 ? gossip : gossip.join(PREFIX + 1)));
    }
}
