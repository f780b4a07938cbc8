package io.dunlin.daemon.forward;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.SwarmTokenSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that joins a cluster for the duration of one command, on loopback addresses. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class TemporaryNodeTest {
    /** A non-default port, which the temporary node has to learn from the cluster. */
    private static final int DATA_PATH_PORT = 14_789;

    private static final String CLUSTER_ADDRESS = "127.0.72.1";
    private static final String LOCAL_ADDRESS = "127.0.72.2";
    private static final String SLOW_SEED_ADDRESS = "127.0.72.3";
    private static final LinkOptions NO_PROXY = LinkOptions.DEFAULT.noProxy();

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final ExecutorService background = Executors.newVirtualThreadPerTaskExecutor();
    private @Nullable OverlayNode cluster;

    private static KeyRing keys(int of) {
        var key = "k".repeat(32).getBytes(UTF_8);
        key[0] = (byte) of;
        return KeyRing.of(key);
    }

    private static GossipConfig gossip(String name, String address, int key) {
        return GossipConfig.named(name).listen(address).profile(Profile.local()).encrypted(keys(key));
    }

    /** Starts the cluster, with a workload that runs an echo server. */
    private OverlayNode start(NetworkSpec... networks) throws IOException {
        OverlayNode started = OverlayNode.start(NodeConfig.named("host1")
                .dataPath(CLUSTER_ADDRESS)
                .port(DATA_PATH_PORT)
                .underlayMtu(1500)
                .gossip(gossip("host1", CLUSTER_ADDRESS, 1)));
        cluster = started;
        for (NetworkSpec network : networks) {
            ServerSocket web = started.network(network)
                    .attach(EndpointSpec.named("web").sockets())
                    .serverSocketFactory()
                    .createServerSocket(80);
            Thread.ofVirtual().start(() -> {
                try (Socket accepted = web.accept()) {
                    accepted.getInputStream().transferTo(accepted.getOutputStream());
                } catch (IOException e) {
                    // the test is over
                }
            });
        }
        return started;
    }

    @AfterEach
    void tearDown() throws IOException {
        // A node that kept trying would join the next test's cluster, and take the name and the ports of its node.
        background.shutdownNow();
        background.close();
        if (cluster != null) {
            cluster.close();
        }
    }

    private TemporaryNode join(int key, @Nullable String network) throws IOException, InterruptedException {
        return TemporaryNode.join(
                gossip("laptop", LOCAL_ADDRESS, key).join(CLUSTER_ADDRESS), NO_PROXY, network, lines::add);
    }

    private static String echo(HostPort at) throws IOException {
        try (var socket = new Socket(at.host(), at.port())) {
            socket.getOutputStream().write("there and back".getBytes(UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void forwardsIntoAnEncryptedNetworkAndLeavesNothingBehind() throws Exception {
        OverlayNode there =
                start(NetworkSpec.named("backend").subnet("10.0.0.0/24").encrypted());
        try (TemporaryNode laptop = join(1, null)) {
            assertThat(laptop.joinMessage()).startsWith("joined the cluster as node laptop, with 10.0.0.");
            Thread.ofVirtual().start(() -> {
                try {
                    laptop.forward("0", "web:80", false, (at, network) -> lines.add(at + " " + network), lines::add);
                } catch (IOException e) {
                    lines.add("failed");
                }
            });
            String[] begun = lines.take().split(" ", -1);
            assertThat(begun[1]).isEqualTo("backend");
            assertThat(echo(HostPort.parse(begun[0], 0))).isEqualTo("there and back");
            assertThat(there.peers().all()).extracting(PeerStatus::name).contains("laptop");
        }
        // a failed node would stay listed
        await(() -> there.peers().all().toString(), () -> there.peers().all().isEmpty());
        await(
                () -> there.pools().networks().toString(),
                () -> there.pools().networks().getFirst().usage().getFirst().inQuarantine() == 1);
    }

    @Test
    void inASwarmItHasTheLabelsOfItsTokenUntilThatIsRevoked(@TempDir Path directory) throws Exception {
        var config = SwarmConfig.of(
                        NodeConfig.named("host1").dataPath(CLUSTER_ADDRESS).port(DATA_PATH_PORT), directory)
                .listen(CLUSTER_ADDRESS)
                .options(NodeOptions.DEFAULT.links(NO_PROXY));
        try (SwarmNode manager = SwarmNode.init(config)) {
            manager.swarm().createNetwork(SwarmNetworkSpec.named("backend").encrypted());
            OverlayNetwork network = manager.network("backend");
            ServerSocket web = network.attach(EndpointSpec.named("web").sockets())
                    .serverSocketFactory()
                    .createServerSocket(80);
            String token = manager.swarm()
                    .createToken(SwarmTokenSpec.named("ci").network("backend").label("team", "ops"))
                    .secret()
                    .orElseThrow();
            var access = new TemporaryNode.SwarmAccess(
                    "laptop",
                    LOCAL_ADDRESS,
                    List.of(new HostPort(CLUSTER_ADDRESS, SwarmConfig.MANAGER_PORT)),
                    token,
                    false);

            assertThatThrownBy(() -> TemporaryNode.join(access, "frontend", _ -> {}))
                    .isInstanceOf(BadInput.class);
            try (TemporaryNode laptop = TemporaryNode.join(access, null, _ -> {})) {
                var _ = background.submit(() -> {
                    laptop.forward("0", "web:80", false, (at, _) -> lines.add(at), lines::add);
                    return null;
                });
                HostPort at = HostPort.parse(lines.take(), 0);
                try (var _ = new Socket(at.host(), at.port());
                        Socket accepted = web.accept()) {
                    assertThat(network.caller(accepted.getRemoteSocketAddress())
                                    .orElseThrow()
                                    .labels())
                            .containsEntry("team", "ops");
                }
            }

            manager.swarm().revokeToken("ci");
            assertThatThrownBy(() -> TemporaryNode.join(access, null, _ -> {}))
                    .isInstanceOf(BadInput.class)
                    .hasMessageStartingWith("cannot join the swarm: this scoped token has expired or has been revoked");
        }
    }

    /** Joins and leaves on another thread. */
    private Future<?> visit(String... seeds) {
        return background.submit(() -> {
            GossipConfig laptop = gossip("laptop", LOCAL_ADDRESS, 1).join(seeds);
            TemporaryNode.join(laptop, NO_PROXY, null, lines::add).close();
            return null;
        });
    }

    @Test
    void waitsForAMemberThatIsNotThereYet() throws Exception {
        Future<?> visit = visit(CLUSTER_ADDRESS);
        assertThat(lines.take())
                .isEqualTo("waiting for a member to respond: " + CLUSTER_ADDRESS + ":7946 (Connection refused)");
        start(NetworkSpec.named("backend"));
        visit.get();
    }

    @Test
    void isNotRejectedByAMemberThatStartsDuringAnAttempt() throws Exception {
        Future<?> visit;
        Socket held;
        // The attempt lasts until the second seed closes its connection.
        try (var slowSeed =
                new ServerSocket(0, 1, IpAddress.parse(SLOW_SEED_ADDRESS).toInetAddress())) {
            visit = visit(CLUSTER_ADDRESS, SLOW_SEED_ADDRESS + ":" + slowSeed.getLocalPort());
            held = slowSeed.accept();
        }
        try (held) {
            start(NetworkSpec.named("backend"));
        }
        visit.get();
    }

    @Test
    void rejectsInvalidInput() throws Exception {
        start(NetworkSpec.named("backend"), NetworkSpec.named("frontend"));
        assertThatThrownBy(() -> join(2, "backend"))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("the member at " + CLUSTER_ADDRESS + ":7946 rejected this node");
        assertThatThrownBy(() -> join(1, null))
                .isInstanceOf(BadInput.class)
                .hasMessage("the cluster has several networks, choose one with --network: backend, frontend");
        assertThatThrownBy(() -> join(1, "back"))
                .isInstanceOf(BadInput.class)
                .hasMessage("the cluster has no network \"back\": expected one of backend, frontend");
    }

    @Test
    void usesAPlaintextNetworkOnlyIfAskedTo() throws Exception {
        start(NetworkSpec.named("backend").plaintext());
        assertThatThrownBy(() -> join(1, null))
                .isInstanceOf(BadInput.class)
                .hasMessageContainingAll("network \"backend\" is not encrypted", "add --plaintext");

        GossipConfig laptop =
                gossip("visitor", LOCAL_ADDRESS, 1).join(CLUSTER_ADDRESS).plaintext();
        try (TemporaryNode visitor = TemporaryNode.join(laptop, NO_PROXY, null, lines::add)) {
            assertThat(visitor.joinMessage()).startsWith("joined the cluster");
        }
    }

    @Test
    void sharesItsAddressWithANodeOfTheCluster() throws Exception {
        OverlayNode there = start(NetworkSpec.named("backend").encrypted());
        GossipConfig beside = gossip("laptop", CLUSTER_ADDRESS, 1).join(CLUSTER_ADDRESS);
        try (TemporaryNode laptop = TemporaryNode.join(beside, NO_PROXY, null, lines::add)) {
            Thread.ofVirtual().start(() -> {
                try {
                    laptop.forward("0", "web:80", false, (at, _) -> lines.add(at), lines::add);
                } catch (IOException e) {
                    lines.add("failed");
                }
            });
            assertThat(echo(HostPort.parse(lines.take(), 0))).isEqualTo("there and back");
            assertThat(there.peers().freePort("laptop")).isPresent();
        }
    }
}
