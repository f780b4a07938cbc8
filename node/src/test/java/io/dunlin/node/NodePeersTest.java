package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests how an application lists and waits for other nodes, on loopback with in-memory endpoints. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class NodePeersTest {
    private static final NetworkSpec BACKEND = NetworkSpec.named("backend");
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    private final LoopbackNodes loopback = new LoopbackNodes();

    @Tag("slow")
    @Test
    void aProgramWaitsForANodeAndItsEndpointAndSendsToIt() throws Exception {
        try (var a = OverlayNode.start(loopback.config("a", "127.0.17.1").join());
                var b = OverlayNode.start(loopback.config("b", "127.0.17.2").join("127.0.17.1"))) {
            assertThat(b.peers().await("a", LONG).orElseThrow().path().vtep()).hasToString("127.0.17.1");
            var client = a.network(BACKEND).attach(EndpointSpec.named("client").inMemory());
            OverlayNetwork onB = b.network(BACKEND);
            var server = onB.attach(EndpointSpec.named("server").inMemory());
            IpAddress from = client.spec().addresses().getFirst();
            IpAddress to = server.spec().addresses().getFirst();

            var found = a.networks().getFirst().peers().await("server", LONG).orElseThrow();

            assertThat(found).isEqualTo(new PeerEndpoint("server", "b", List.of(to), false));
            assertThat(client.packets()
                            .write(IpPacket.udp(from, 4000, to, 7, "Hello".getBytes(UTF_8))
                                    .bytes()))
                    .isTrue();
            var arrived = ByteBuffer.allocate(onB.mtu());
            assertThat(server.packets().read(arrived, LONG)).isPositive();
            IpPacket packet = IpPacket.read(arrived.flip());
            assertThat(packet.source()).isEqualTo(from);
            assertThat(UTF_8.decode(packet.data()).toString()).isEqualTo("Hello");
            PeerStatus other = a.peers().find("b").orElseThrow();
            assertThat(other.state()).isEqualTo(PeerStatus.State.ALIVE);
            assertThat(other.path().vtep()).hasToString("127.0.17.2");
            assertThat(other.endpoints()).isOne();
        }
    }

    @Test
    void aNodeThatLeftIsNoPeer() throws Exception {
        try (var a = OverlayNode.start(loopback.config("a", "127.0.17.1").join())) {
            try (var b = OverlayNode.start(loopback.config("b", "127.0.17.2").join("127.0.17.1"))) {
                assertThat(a.peers().await("b", LONG)).isPresent();
                assertThat(b.name()).isEqualTo("b");
            }
            await(() -> a.peers().all().isEmpty());
        }
    }

    @Test
    void waitingForAnAbsentPeerTimesOut() throws Exception {
        try (var a = OverlayNode.start(loopback.config("a", "127.0.17.1").join())) {
            OverlayNetwork network = a.network(BACKEND);
            assertThat(a.peers().await("b", Duration.ofMillis(1))).isEmpty();
            assertThat(network.peers().await("web", Duration.ZERO)).isEmpty();
            assertThat(a.peers().await("b", FOREVER.negated())).isEmpty();
            assertThat(network.peers().await("web", FOREVER.negated())).isEmpty();
        }
    }

    /** A thread that waits for something that never appears. */
    private record Waiter(Thread thread, FutureTask<?> result) {
        static Waiter start(Callable<?> wait) {
            var result = new FutureTask<>(wait);
            Thread thread = Thread.ofPlatform().daemon().start(result);
            await(() -> thread.getState() == Thread.State.TIMED_WAITING);
            return new Waiter(thread, result);
        }

        void assertRefused(String message) {
            assertThatThrownBy(result::get)
                    .cause()
                    .hasMessage(message)
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            e -> assertThat(e.reason()).isEqualTo(RefusedException.Reason.CLOSED));
        }
    }

    @Test
    void closingANetworkOrItsNodeEndsTheWaits() throws Exception {
        Waiter forNode;
        Waiter forEndpoint;
        try (var a = OverlayNode.start(loopback.config("a", "127.0.17.1").join())) {
            OverlayNetwork backend = a.network(BACKEND);
            OverlayNetwork other = a.network(NetworkSpec.named("other"));
            forNode = Waiter.start(() -> a.peers().await("b", FOREVER));
            forEndpoint = Waiter.start(() -> backend.peers().await("web", FOREVER));
            Waiter inOther = Waiter.start(() -> other.peers().await("web", FOREVER));

            other.close();

            inOther.assertRefused("network \"other\" is closed");
            assertThat(forEndpoint.result()).isNotDone();
        }
        forNode.assertRefused("node \"a\" is closed");
        forEndpoint.assertRefused("network \"backend\" is closed");
    }

    @Test
    void anInterruptEndsAWait() throws Exception {
        try (var a = OverlayNode.start(loopback.config("a", "127.0.17.1").join())) {
            OverlayNetwork network = a.network(BACKEND);
            for (Waiter waiter : List.of(
                    Waiter.start(() -> a.peers().await("b", FOREVER)),
                    Waiter.start(() -> network.peers().await("web", FOREVER)))) {
                waiter.thread().interrupt();
                assertThatThrownBy(waiter.result()::get).hasCauseInstanceOf(InterruptedException.class);
            }
        }
    }

    @Test
    @SuppressWarnings("NullAway")
    void nullIsRejected() throws Exception {
        try (var a = OverlayNode.start(loopback.config("a", "127.0.17.1").join())) {
            NetworkPeers endpoints = a.network(BACKEND).peers();
            assertThatNullPointerException().isThrownBy(() -> a.peers().watch(null));
            assertThatNullPointerException().isThrownBy(() -> a.peers().await(null, LONG));
            assertThatNullPointerException().isThrownBy(() -> endpoints.await(null, LONG));
        }
    }

    @Test
    void waitingWithoutGossipIsRejected() throws Exception {
        try (var a = OverlayNode.start(loopback.config("a", "127.0.17.1"))) {
            assertThat(a.peers().all()).isEmpty();
            assertThatThrownBy(() -> a.peers().await("b", LONG))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage(
                            "node \"a\" does not use gossip, so it cannot discover other nodes: configure NodeConfig.join");
        }
    }
}
