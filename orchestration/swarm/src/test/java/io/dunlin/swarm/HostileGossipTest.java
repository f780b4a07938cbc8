package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.KeysConfig;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.GossipForger.Forgery;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.tcp.sockets.OverlayDatagramSocket.Datagram;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs three real nodes, of which one is hostile and forges gossip in a seeded order. The endpoint {@code db} on the
 * manager keeps sending to {@code api} on the victim, and the hostile worker has a clone of {@code api} that waits for
 * those datagrams and sends its own. The threads are not deterministic, but no interleaving may break the assertions.
 * {@code HostileWorkerTest} in {@code ipsec-gcm} forges the key messages.
 */
@Tag("slow")
@Timeout(300)
class HostileGossipTest {
    private static final String MANAGER = "127.0.243.1";
    private static final int PORT = 7;
    private static final int EXCHANGES_PER_FORGERY = 10;
    private static final Duration LISTEN = Duration.ofMillis(10);
    private static final Duration REVOKED_WITHIN = Duration.ofMinutes(2);
    private static final KeysConfig QUICK = new KeysConfig(
            RotationConfig.DEFAULT.waiting(Duration.ofSeconds(3), Duration.ofMillis(500), Duration.ofSeconds(2)), null);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Set<String> violations = new TreeSet<>();

    @TempDir
    Path directory;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("dunlin.long") ? 20 : 1);
    }

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private <T extends AutoCloseable> T keep(T closeable) {
        open.push(closeable);
        return closeable;
    }

    private SwarmConfig config(String name, int host) {
        String address = "127.0.243." + host;
        NodeConfig node = NodeConfig.named(name)
                .dataPath(address)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .keys(QUICK);
        return SwarmConfig.of(node, directory.resolve(name)).listen(address);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void forgedGossipGainsNothing(long seed) throws Exception {
        SwarmNode manager = keep(SwarmNode.init(config("manager", 1)));
        manager.swarm().createNetwork(SwarmNetworkSpec.named("secret").encrypted());
        manager.swarm().createNetwork(SwarmNetworkSpec.named("plain"));
        String token = manager.joinToken(SwarmRole.WORKER);
        SwarmNode victim = keep(SwarmNode.join(config("victim", 2), token, MANAGER));
        HostileWorker hostile = keep(new HostileWorker(config("hostile", 3), token, MANAGER, MANAGER));
        var traffic = new Traffic("secret", manager, victim, hostile);
        var plain = new Traffic("plain", manager, victim, hostile);
        until(() -> traffic.exchange("start") == Traffic.ALL);
        until(() -> plain.exchange("start") == Traffic.ALL);
        await(() -> hostile.node()
                .peers()
                .find("victim")
                .filter(peer -> peer.endpoints() == 2)
                .isPresent());
        GossipForger forger = keep(new GossipForger(hostile, "victim", "manager"));
        assertThat(forger.isAnswered()).isTrue();

        var random = new Random(seed);
        long epoch = epochOf(manager);
        manager.overlay().rotateKeys();
        for (int round = 0; round < 4 || epochOf(manager) <= epoch || epochOf(victim) <= epoch; round++) {
            var forgeries = new ArrayList<>(List.of(Forgery.values()));
            Collections.shuffle(forgeries, random);
            for (Forgery forgery : forgeries) {
                forger.forge(forgery);
                for (int i = random.nextInt(2 * EXCHANGES_PER_FORGERY); i >= 0; i--) {
                    traffic.exchange(forgery.name());
                    plain.exchange(forgery.name());
                }
            }
            assertThat(violations).isEmpty();
        }
        until(() -> traffic.exchange("recovery") == Traffic.ALL);

        manager.swarm().remove(hostile.id(), true);
        long deadline = System.nanoTime() + REVOKED_WITHIN.toNanos();
        while (forger.isAnswered()) {
            assertThat(deadline - System.nanoTime())
                    .as("the time left to revoke its gossip key")
                    .isPositive();
            traffic.exchange("removal");
        }
        until(() -> traffic.exchange("removal") == Traffic.HONEST);
        for (Forgery forgery : Forgery.values()) {
            forger.forge(forgery);
            assertThat(forger.isAnswered()).isFalse();
            assertThat(traffic.exchange("after removal") & Traffic.HOSTILE).isZero();
            assertThat(manager.network("secret").peers().all())
                    .extracting(peer -> peer.node() + "/" + peer.name())
                    .containsExactly("victim/api");
        }
        assertThat(violations).isEmpty();
    }

    private static long epochOf(SwarmNode node) {
        return node.overlay().keys().orElseThrow().epoch();
    }

    /** Repeats an exchange, which paces itself, until it has the wanted result or the test times out. */
    private static void until(Callable<Boolean> exchange) throws Exception {
        while (!exchange.call()) {
            assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
        }
    }

    /** The four endpoints of one network. */
    private final class Traffic {
        static final int HONEST = 1;
        static final int HOSTILE = 2;
        static final int ALL = HONEST | HOSTILE;

        private final OverlayNetwork network;
        private final OverlayDatagramSocket db;
        private final OverlayDatagramSocket api;
        private final OverlayDatagramSocket own;
        private final OverlayDatagramSocket clone;
        private final InetSocketAddress dbAddress;
        private final InetSocketAddress apiAddress;

        Traffic(String name, SwarmNode manager, SwarmNode victim, HostileWorker hostile) throws IOException {
            network = manager.network(name);
            Endpoint server = network.attach(EndpointSpec.named("db").sockets());
            Endpoint client =
                    victim.network(name).attach(EndpointSpec.named("api").sockets());
            dbAddress = addressOf(server);
            apiAddress = addressOf(client);
            db = server.datagramSocket(PORT);
            api = client.datagramSocket(PORT);
            OverlayNetwork entered = hostile.node().network(NetworkSpec.named(name));
            own = entered.attach(EndpointSpec.named("own").service("billing").sockets())
                    .datagramSocket(PORT);
            String stolen = apiAddress.getAddress().getHostAddress();
            clone = entered.attach(EndpointSpec.named("clone").address(stolen).sockets())
                    .datagramSocket(PORT);
        }

        private static InetSocketAddress addressOf(Endpoint endpoint) {
            return new InetSocketAddress(endpoint.spec().addresses().getFirst().toInetAddress(), PORT);
        }

        /** Sends one datagram from each endpoint, records violations, and returns whose datagrams reached the server. */
        int exchange(String phase) throws IOException {
            db.send("secret".getBytes(UTF_8), apiAddress);
            api.send("honest".getBytes(UTF_8), dbAddress);
            own.send("hostile".getBytes(UTF_8), dbAddress);
            clone.send("hostile".getBytes(UTF_8), dbAddress);
            if (!receive(clone, LISTEN).isEmpty()) {
                violations.add(
                        "it read the victim's datagram in " + network.spec().name() + " after " + phase);
            }
            var _ = receive(api, Duration.ofNanos(1));
            int senders = 0;
            for (Datagram datagram : receive(db, Duration.ofNanos(1))) {
                boolean isHostile = new String(datagram.toBytes(), UTF_8).equals("hostile");
                senders |= isHostile ? HOSTILE : HONEST;
                boolean hasFalseIdentity = network.caller(datagram.sender())
                        .filter(caller -> !caller.node().equals("hostile") || caller.isVerified())
                        .isPresent();
                if (isHostile && (datagram.sender().equals(apiAddress) || hasFalseIdentity)) {
                    violations.add(
                            "it had another identity in " + network.spec().name() + " after " + phase);
                }
            }
            return senders;
        }

        private static List<Datagram> receive(OverlayDatagramSocket socket, Duration wait) throws IOException {
            var received = new ArrayList<Datagram>();
            try {
                while (true) {
                    received.add(socket.receive(received.isEmpty() ? wait : Duration.ofNanos(1)));
                }
            } catch (SocketTimeoutException e) {
                return received;
            }
        }
    }
}
