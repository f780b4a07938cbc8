package io.dunlin.node;

import static io.dunlin.node.LoopbackNodes.carries;
import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.node.NodeConfig.SocketKind;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.packet.DropReason;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs several nodes with default ports on one loopback address, and one ordinary node on another. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class SharedAddressTest {
    private static final String SHARED = "127.0.45.1";
    private static final String OTHER = "127.0.45.2";
    private static final RotationConfig QUICK =
            RotationConfig.DEFAULT.waiting(Duration.ofSeconds(2), Duration.ofMillis(300), Duration.ofSeconds(1));

    private final List<OverlayNode> nodes = new CopyOnWriteArrayList<>();
    private final KeyRing ring = KeyRing.of("k".repeat(32).getBytes(UTF_8));
    private SocketKind socket = SocketKind.PORTABLE;
    private boolean isEncrypted;

    @AfterEach
    void closeNodes() throws IOException {
        for (OverlayNode node : nodes) {
            node.close();
        }
        ring.close();
    }

    private NodeConfig config(String name, String address, String... seeds) {
        var gossip = GossipConfig.named(name).profile(Profile.local()).join(seeds);
        return NodeConfig.named(name)
                .dataPath(address)
                .underlayMtu(1500)
                .socket(socket)
                .workers(socket == SocketKind.LINUX ? 2 : 1)
                .keys(new KeysConfig(QUICK, null))
                .gossip(isEncrypted ? gossip.encrypted(ring) : gossip);
    }

    private OverlayNode start(NodeConfig config) throws IOException {
        return start(config, PortPolicy.AUTO);
    }

    private OverlayNode start(NodeConfig config, PortPolicy ports) throws IOException {
        OverlayNode node = OverlayNode.start(config, NodeOptions.DEFAULT.ports(ports));
        nodes.add(node);
        return node;
    }

    /** Attaches the node to the network, with an in-memory endpoint that has the given host number. */
    private Endpoint attach(OverlayNode node, int host) throws IOException {
        NetworkSpec spec = NetworkSpec.named("net").vni(4545).subnet("10.45.0.0/24");
        return node.network(isEncrypted ? spec : spec.plaintext())
                .attach(EndpointSpec.named(node.name())
                        .address("10.45.0." + host)
                        .inMemory());
    }

    private static OverlayNetwork network(OverlayNode node) {
        return node.networks().getFirst();
    }

    /** Waits until each node has an open path and keys for all the others, and knows their endpoints. */
    private static void awaitMesh(OverlayNode... all) {
        for (OverlayNode node : all) {
            for (OverlayNode other : all) {
                await(
                        () -> node.name() + ": " + node.peers().all() + " " + node.waitsFor(),
                        () -> node.equals(other) || reaches(node, other));
            }
        }
    }

    private static boolean reaches(OverlayNode node, OverlayNode other) {
        return node.peers().freePort(other.name()).orElse(NodeConfig.VXLAN_PORT) == other.dataPathPort()
                && node.waitsFor().isEmpty()
                && node.peers()
                        .find(other.name())
                        .filter(peer -> peer.state() == PeerStatus.State.ALIVE)
                        .filter(peer -> peer.path().state() == PeerPath.State.OPEN && peer.endpoints() > 0)
                        .isPresent();
    }

    private static void exchange(Endpoint... all) throws InterruptedException {
        for (Endpoint from : all) {
            for (Endpoint to : all) {
                for (int flow = 1; flow <= 8 && !from.equals(to); flow++) {
                    carries(from, to, flow);
                }
            }
        }
    }

    private static void crash(OverlayNode node) throws IOException {
        node.parts().membership.member().orElseThrow().simulateCrash();
        node.close();
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"PORTABLE,false", "PORTABLE,true", "LINUX,false", "LINUX,true"})
    void threeNodesOnOneAddressReachEachOtherAndAnOrdinaryNode(SocketKind kind, boolean encrypted) throws Exception {
        assumeTrue(kind != SocketKind.LINUX || Linux.unavailableReason().isEmpty(), "the Linux socket is unavailable");
        socket = kind;
        isEncrypted = encrypted;
        OverlayNode a = start(config("a", SHARED));
        Endpoint onA = attach(a, 2);
        OverlayNode b = start(config("b", SHARED, SHARED));
        OverlayNode c =
                start(config("c", SHARED, b.gossipAddress().orElseThrow().toString()));
        OverlayNode d = start(config("d", OTHER, c.gossipAddress().orElseThrow().toString()));
        Endpoint[] endpoints = {onA, attach(b, 3), attach(c, 4), attach(d, 5)};
        awaitMesh(a, b, c, d);

        assertThat(List.of(a.dataPathPort(), d.dataPathPort())).containsOnly(4789);
        assertThat(b.dataPathPort()).isBetween(46_000, 46_999).isNotEqualTo(c.dataPathPort());
        assertThat(d.peers().find("b").orElseThrow().path().vtep()).hasToString(SHARED);
        exchange(endpoints);
        if (encrypted) {
            long epoch = a.keys().orElseThrow().epoch();
            c.rotateKeys();
            do {
                exchange(endpoints);
            } while (!nodes.stream()
                    .map(node -> node.keys().orElseThrow())
                    .allMatch(keys -> keys.epoch() > epoch && keys.waitingFor().isEmpty()));
            assertThat(d.revealAssociations()).isNotEmpty().allMatch(line -> line.contains(SHARED));
        }
        streamThroughService(a, b, 1);
        streamThroughService(b, c, 2);
        streamThroughService(c, d, 3);
        for (OverlayNode node : nodes) {
            assertThat(node.health().problems()).as(node.name()).isEmpty();
            assertThat(node.stats().drops().getOrDefault(DropReason.SPOOFED_SOURCE, 0L))
                    .isZero();
        }
    }

    /** Sends enough data to a service's virtual IP for the sender to use GSO, and checks that it arrives unchanged. */
    private static void streamThroughService(OverlayNode client, OverlayNode backend, int number) throws Exception {
        String name = "web" + number;
        var data = new byte[1 << 20];
        new Random(number).nextBytes(data);
        Endpoint source =
                network(client).attach(EndpointSpec.named("client" + number).sockets());
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                ServerSocket server = network(backend)
                        .attach(EndpointSpec.named(name + ".1").service(name).sockets())
                        .serverSocketFactory()
                        .createServerSocket(80)) {
            OverlayService service =
                    network(client).service(ServiceSpec.named(name).port(80));
            await(() -> !network(client)
                    .services()
                    .status(name)
                    .orElseThrow()
                    .backends()
                    .isEmpty());
            await(() -> network(backend).peers().all().stream()
                    .anyMatch(peer -> peer.name().equals("client" + number)));
            InetAddress vip = service.vips().getFirst().toInetAddress();
            Future<byte[]> received = threads.submit(() -> {
                try (Socket accepted = server.accept()) {
                    return accepted.getInputStream().readAllBytes();
                }
            });
            try (Socket connection = source.socketFactory().createSocket(vip, 80)) {
                connection.getOutputStream().write(data);
            }
            assertThat(received.get()).isEqualTo(data);
        }
    }

    @Test
    void nodesThatStartAtTheSameMomentGetDifferentPorts() throws Exception {
        socket = SocketKind.AUTO;
        int count = 4;
        var barrier = new CyclicBarrier(count);
        var starts = new ArrayList<Callable<OverlayNode>>();
        for (int i = 0; i < count; i++) {
            NodeConfig config = config("racer" + i, SHARED)
                    .workers(Linux.unavailableReason().isEmpty() ? 2 : 1);
            starts.add(() -> {
                barrier.await();
                return start(config);
            });
        }
        try (var threads = Executors.newFixedThreadPool(count)) {
            for (Future<OverlayNode> started : threads.invokeAll(starts)) {
                started.get();
            }
        }

        assertThat(nodes)
                .extracting(OverlayNode::dataPathPort)
                .doesNotHaveDuplicates()
                .contains(4789);
        assertThat(nodes)
                .extracting(node -> node.gossipAddress().orElseThrow().port())
                .doesNotHaveDuplicates()
                .contains(7946);
    }

    @Tag("slow")
    @Test
    void aCrashedNodeReturnsOnOtherPortsWhileAnotherNodeHasItsOldOnes() throws Exception {
        isEncrypted = true;
        OverlayNode observer = start(config("observer", OTHER));
        Endpoint onObserver = attach(observer, 2);
        OverlayNode first = start(config("a", SHARED, OTHER));
        attach(first, 3);
        awaitMesh(observer, first);

        // The newcomer's name sorts after that of the crashed node, whose keys the observer still has.
        crash(first);
        OverlayNode newcomer = start(config("z", SHARED, OTHER));
        Endpoint onNewcomer = attach(newcomer, 4);
        awaitMesh(observer, newcomer);
        assertThat(newcomer.dataPathPort()).isEqualTo(4789);
        exchange(onObserver, onNewcomer);

        OverlayNode second = start(config("a", SHARED, OTHER));
        Endpoint onSecond = attach(second, 3);
        awaitMesh(observer, newcomer, second);
        assertThat(second.dataPathPort()).isNotEqualTo(4789);
        exchange(onObserver, onNewcomer, onSecond);

        // The two nodes swap places.
        crash(second);
        crash(newcomer);
        OverlayNode third = start(config("a", SHARED, OTHER));
        OverlayNode displaced = start(config("z", SHARED, OTHER));
        Endpoint[] endpoints = {onObserver, attach(third, 3), attach(displaced, 4)};
        awaitMesh(observer, third, displaced);
        assertThat(third.dataPathPort()).isEqualTo(4789);
        exchange(endpoints);
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aNodeThatIsStartedTwiceFails(boolean encrypted) throws IOException {
        isEncrypted = encrypted;
        start(config("a", SHARED));
        OverlayNode b = start(config("b", SHARED));

        assertThatThrownBy(() -> start(config("a", SHARED)))
                .isInstanceOf(IOException.class)
                .hasMessage("a node named \"a\" is already running on " + SHARED
                        + ":7946: stop it, or give this node another name");
        assertThatThrownBy(() -> start(config("b", SHARED)))
                .hasMessageContaining(
                        "is already running on " + b.gossipAddress().orElseThrow());
    }

    @Test
    void aNodeGetsThePortOfAProcessThatIsStillExiting() throws Exception {
        var dying = new ServerSocket(GossipConfig.DEFAULT_PORT, 1, InetAddress.getByName(SHARED));
        var exit = new FutureTask<>(() -> {
            try (var _ = dying.accept()) {
                dying.close();
                return true;
            }
        });
        Thread.ofPlatform().start(exit);
        try {
            assertThat(start(config("a", SHARED)).gossipAddress().orElseThrow()).hasToString(SHARED + ":7946");
            assertThat(exit.get()).isTrue();
        } finally {
            dying.close();
        }
    }

    @Test
    void chosenPortsAndNodesWithoutGossipDoNotMove() throws IOException {
        start(config("a", SHARED));
        NodeConfig chosen =
                config("b", SHARED).port(4545).gossip(GossipConfig.named("b").listen(SHARED + ":4546"));
        start(chosen);
        NodeConfig c = config("c", SHARED);

        assertThatThrownBy(() -> start(c.port(4545))).hasMessageContaining("port 4545");
        assertThatThrownBy(() -> start(c.gossip(GossipConfig.named("c").listen(SHARED + ":4546"))))
                .hasMessageContaining(SHARED + ":4546");
        assertThatThrownBy(() ->
                        start(c.gossip(GossipConfig.named("c").listen(SHARED).advertise(SHARED + ":7946"))))
                .hasMessageContaining(SHARED + ":7946");
        assertThatThrownBy(() -> start(c, PortPolicy.FIXED)).hasMessageContaining("port 4789");
        assertThatThrownBy(() -> start(NodeConfig.named("c").dataPath(SHARED).socket(socket), PortPolicy.FREE))
                .hasMessageContaining("port 4789");
        assertThat(start(c.port(4545), PortPolicy.PREFERRED).dataPathPort()).isBetween(46_000, 46_999);
    }

    @Test
    void aGossipAddressThatIsNotLocalIsNotSearchedForFreePorts() {
        NodeConfig config = config("a", SHARED)
                .gossip(GossipConfig.named("a").listen("203.0.113.7").plaintext());

        assertThatThrownBy(() -> start(config))
                .hasMessageContaining("203.0.113.7:7946")
                .isNotInstanceOf(BindException.class);
    }

    @Test
    void anAdvertisedAddressIsAnnouncedWithTheFreePorts() throws IOException {
        OverlayNode observer = start(config("observer", OTHER));
        NodeConfig config = config("a", SHARED);
        // Gossip listens directly on the advertised address, because there is no NAT on loopback.
        var gossip = GossipConfig.named("a")
                .profile(Profile.local())
                .listen("127.0.45.3")
                .advertise("127.0.45.3")
                .join(OTHER);
        OverlayNode a = OverlayNode.start(
                config.gossip(gossip),
                NodeOptions.DEFAULT.advertise("127.0.45.3").ports(PortPolicy.FREE));
        nodes.add(a);

        await(() -> observer.peers().find("a").isPresent());
        assertThat(observer.peers().find("a").orElseThrow().path().vtep()).hasToString("127.0.45.3");
        assertThat(observer.peers().freePort("a")).hasValue(a.dataPathPort());
        assertThat(a.gossipAddress().orElseThrow().toString()).startsWith("127.0.45.3:46");
    }

    @Test
    void theFreePortsOfMembersAreClosedToEgress() throws IOException {
        OverlayNode a = start(config("a", SHARED));
        OverlayNode b = start(config("b", SHARED, SHARED));
        int gossipPort = b.gossipAddress().orElseThrow().port();
        int dataPathPort = b.dataPathPort();

        assertThat(b.parts().isFreePortInUse(dataPathPort)).isTrue();
        await(() -> a.parts().isFreePortInUse(gossipPort) && a.parts().isFreePortInUse(dataPathPort));
        assertThat(a.parts().isFreePortInUse(gossipPort + 2)).isFalse();
        assertThat(a.parts().isFreePortInUse(dataPathPort + 2)).isFalse();

        b.close();
        await(() -> !a.parts().isFreePortInUse(dataPathPort));
    }

    @Test
    void aNodeOnAFreePortReportsItsStaticRemotes() throws IOException {
        OverlayNode node = start(config("a", SHARED), PortPolicy.FREE);
        attach(node, 2);
        network(node).remote(RemoteSpec.named("kernel").address("10.45.0.9").vtep(OTHER));

        assertThat(node.health().problems())
                .extracting(problem -> problem.subject() + " " + problem.detail())
                .anyMatch(text -> text.startsWith("VTEP " + OTHER + " cannot reach this node"));
    }
}
