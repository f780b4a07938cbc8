package io.dunlin.overlay;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.Caller;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests programs in a cluster without managers, on loopback addresses. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class OverlayTest {
    private static final byte[] KEY = "0123456789abcdef0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
    private static final Duration FOREVER = Duration.ofDays(1);

    private static String host(int number) {
        return "127.0.120." + number;
    }

    private static Overlay.Builder keyless(String name, int host) {
        return Overlay.named(name)
                .address(host(host))
                .nodeOptions(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()));
    }

    private static Overlay.Builder program(String name, int host) {
        return keyless(name, host).key(KEY);
    }

    /** Fails unless the default ports of the host are free. */
    private static void assertNothingRunsOn(int host) throws IOException {
        new DatagramSocket(new InetSocketAddress(host(host), NodeConfig.VXLAN_PORT)).close();
        new DatagramSocket(new InetSocketAddress(host(host), GossipConfig.DEFAULT_PORT)).close();
    }

    @Test
    void aProgramCallsAnotherByNameAsSoonAsItHasStarted() throws IOException {
        try (Overlay web = program("web", 1).start();
                ServerSocket listener = web.serverSocketFactory().createServerSocket(80);
                Overlay app = program("app", 2)
                        .label("team", "ops")
                        .join(web.joinAddress())
                        .start();
                Socket client = app.socketFactory().createSocket()) {
            client.connect(InetSocketAddress.createUnresolved("web", 80));
            try (Socket accepted = listener.accept()) {
                client.getOutputStream().write(42);
                assertThat(accepted.getInputStream().read()).isEqualTo(42);
                Caller caller = web.caller(accepted).orElseThrow();
                assertThat(caller.endpoint()).isEqualTo("app");
                assertThat(caller.labels()).containsEntry("team", "ops");
                assertThat(caller.isEncrypted()).isTrue();
            }

            assertThat(web.resolve("app")).containsExactly(app.address());
            assertThat(app.resolve("APP.overlay")).containsExactly(app.address());
            assertThat(app.resolve(web.address().getHostAddress())).containsExactly(web.address());
            assertThatThrownBy(() -> app.resolve("db"))
                    .isInstanceOf(UnknownHostException.class)
                    .hasMessage("db: no running endpoint or service in network overlay has this name");
            try (SocketChannel channel = app.selectorProvider().openSocketChannel()) {
                channel.connect(new InetSocketAddress(app.resolve("web").get(0), 80));
                listener.accept().close();
            }
        }
        assertNothingRunsOn(1);
        assertNothingRunsOn(2);
    }

    @Test
    void socketsAndChannelsNeverUseTheHostsNetwork() throws IOException {
        try (Overlay web = program("web", 1).start();
                var onHost = ServerSocketChannel.open().bind(new InetSocketAddress(host(1), 0));
                Socket socket = web.socketFactory().createSocket();
                SocketChannel channel = web.selectorProvider().openSocketChannel();
                ServerSocketChannel listener = web.selectorProvider().openServerSocketChannel()) {
            SocketAddress hostPort = onHost.getLocalAddress();
            assertThatThrownBy(() -> socket.connect(hostPort)).isInstanceOf(SocketException.class);
            assertThatThrownBy(() -> channel.connect(hostPort)).isInstanceOf(SocketException.class);
            onHost.configureBlocking(false);
            assertThat(onHost.accept()).isNull();

            // The port would be in use if the listener were on the host.
            listener.bind(new InetSocketAddress(onHost.socket().getLocalPort()));
        }
    }

    @Test
    void aSocketOfAnotherOverlayWithTheSameAddressesHasNoCaller() throws IOException {
        try (Overlay web = program("web", 1).subnet("10.231.0.0/24").start();
                Overlay other = program("web", 2).subnet("10.231.0.0/24").start();
                ServerSocket listener = other.serverSocketFactory().createServerSocket(80);
                Socket _ = other.socketFactory().createSocket("web", 80);
                Socket accepted = listener.accept()) {
            assertThat(other.address()).isEqualTo(web.address());
            assertThat(other.caller(accepted).orElseThrow().endpoint()).isEqualTo("web");
            assertThat(web.caller(accepted)).isEmpty();
        }
    }

    @Test
    void aListenerSeesReadinessAndLivenessChange() throws IOException, InterruptedException {
        var changes = new LinkedBlockingQueue<OverlayHealth>();
        try (Overlay web = program("web1", 1).service("web").start()) {
            web.watchHealth(changes::add);
            assertThat(changes.take()).matches(OverlayHealth::isReady).returns(web.address(), OverlayHealth::address);

            web.network().services().drain("web1", FOREVER);
            assertThat(changes.take()).matches(health -> health.isLive() && !health.isReady());

            web.node().health().include(() -> List.of(new Problem(Problem.FATAL, "this node", "it was removed")));
            assertThat(web.health().isLive()).isFalse();
            assertThat(web.explain("db:80").cause()).contains("this node: it was removed");
        }
        await(() -> changes.stream().anyMatch(health -> health.toString().matches("not live .* it is closed")));
    }

    @Test
    void contradictorySubnetsAreRefusedBeforeTheNodeStarts() {
        assertThatIllegalArgumentException()
                .isThrownBy(program("web", 1).subnet("10.1.0.0/24").subnet("10.2.0.0/24")::start);
    }

    @Test
    void aSocketOfTheHostHasNoCallerWhateverItsRemoteAddress() throws IOException {
        try (Overlay web = program("web", 1).start();
                Socket onHost = new Socket() {
                    @Override
                    public SocketAddress getRemoteSocketAddress() {
                        return new InetSocketAddress(web.address(), 1);
                    }
                }) {
            assertThat(web.caller(onHost.getRemoteSocketAddress())).isPresent();
            assertThat(web.caller(onHost)).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void theRulesOfAServiceAdmitOnlyItsClients() throws IOException {
        try (Overlay db = program("db1", 1).service("db").allowFrom("api:5432").start();
                ServerSocket listener = db.serverSocketFactory().createServerSocket(5432);
                Overlay api =
                        program("api1", 2).service("api").join(db.joinAddress()).start();
                Overlay other = program("other", 3).join(db.joinAddress()).start();
                Socket _ = api.socketFactory().createSocket("db", 5432);
                Socket accepted = listener.accept()) {
            assertThat(db.caller(accepted).orElseThrow().services()).containsExactly("api");
            assertThatThrownBy(() -> other.socketFactory().createSocket("db", 5432))
                    .isInstanceOf(SocketException.class);
        }
    }

    @Test
    void aKeyIsRequiredBeyondLoopback() throws IOException {
        // The refusal precedes any attempt to reach the seed.
        assertThatIllegalArgumentException()
                .isThrownBy(Overlay.named("web").join("192.0.2.1")::start)
                .withMessageContainingAll("keyFile(FILE)", "allowPlaintext()");
        try (Overlay web = keyless("web", 1).start();
                Overlay app = keyless("app", 2).join(web.joinAddress()).start();
                ServerSocket _ = web.serverSocketFactory().createServerSocket(80)) {
            app.socketFactory().createSocket("web", 80).close();
            await(() -> app.health().problems().isEmpty());
        }
    }

    @Test
    @Tag("slow")
    void anUnencryptedNetworkIsRefusedAndTheFailedStartLeavesNothingBehind() throws IOException {
        try (Overlay plain = program("plain", 1).allowPlaintext().start()) {
            assertThatIOException()
                    .isThrownBy(() -> program("web", 2)
                            .join(plain.joinAddress())
                            .timeout(FOREVER)
                            .start())
                    .withMessageContainingAll("not encrypted", "allowPlaintext()");

            assertNothingRunsOn(2);
            await(() -> plain.node().peers().all().isEmpty());
        }
    }

    @Test
    void aRefusedKeyFailsWithoutWaitingByDefault() throws IOException {
        try (Overlay other = stranger(1).start()) {
            assertThatIOException()
                    .isThrownBy(program("app", 2).join(other.joinAddress())::start)
                    .withMessageContaining("give all nodes the same keyFile")
                    .withMessageNotContaining("gave up");
        }
    }

    private static Overlay.Builder stranger(int host) {
        return keyless("stranger", host).key("k".repeat(32).getBytes(UTF_8));
    }

    @Test
    @Tag("slow")
    void programsWithATimeoutWaitForAStrangerToLeaveTheirSeedsAddressAndFoundNoCluster() throws Exception {
        var patient = new FutureTask<>(program("app", 2).join(host(1)).timeout(FOREVER)::start);
        try (Overlay _ = stranger(1).start()) {
            new Thread(patient).start();
            assertThatIOException()
                    .isThrownBy(program("seed", 3).join(host(1), host(3)).timeout(Duration.ofSeconds(5))::start)
                    .withMessageContainingAll("give all nodes the same keyFile", "gave up after");
            assertNothingRunsOn(3);
        }
        try (Overlay web = program("web", 1).start();
                Overlay app = patient.get()) {
            assertThat(app.resolve("web")).containsExactly(web.address());
        }
    }

    /** The daemon starts such a node, which has no time limit. */
    @Test
    @Tag("slow")
    void aPlainNodeReportsAStrangerAtItsSeedAndJoinsTheSuccessor() throws IOException {
        NodeConfig config = NodeConfig.named("daemon")
                .dataPath(host(2))
                .gossip(GossipConfig.named("daemon")
                        .listen(host(2) + ":" + GossipConfig.DEFAULT_PORT)
                        .seeds(List.of(new HostPort(host(1), GossipConfig.DEFAULT_PORT)))
                        .encrypted(KeyRing.of(KEY)));
        Overlay other = stranger(1).start();
        try (other;
                OverlayNode node =
                        OverlayNode.start(config, NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()))) {
            await(() -> node.health().problems().stream()
                    .anyMatch(problem -> problem.detail().contains("joined none of its seeds")));
            other.close();

            try (Overlay _ = program("web", 1).start()) {
                await(() -> !node.peers().all().isEmpty());
            }
        }
    }

    @Test
    @Tag("slow")
    void aSeedThatAcceptsConnectionsButIsNoMemberYetIsAwaited() throws Exception {
        var starting = new FutureTask<>(() -> program("app", 2).join(host(1)).start());
        try (var proxy = new ServerSocket(GossipConfig.DEFAULT_PORT, 1, InetAddress.getByName(host(1)))) {
            new Thread(starting).start();
            for (int i = 0; i < 8; i++) { // More connections than two attempts make.
                proxy.accept().close();
            }
        }
        try (Overlay web = program("web", 1).start();
                Overlay app = starting.get()) {
            assertThat(app.resolve("web")).containsExactly(web.address());
        }
    }

    @Test
    @Tag("slow")
    void seedsFormOneClusterAlthoughAProxyAcceptsForThoseThatAreDown() throws Exception {
        var starting =
                new FutureTask<>(() -> program("app", 2).join(host(1), host(2)).start());
        try (var proxy = new ServerSocket(GossipConfig.DEFAULT_PORT, 50, InetAddress.getByName(host(1)))) {
            new Thread(new FutureTask<Void>(() -> {
                        while (true) {
                            proxy.accept().close();
                        }
                    }))
                    .start();
            starting.run();
        }
        try (Overlay app = starting.get();
                Overlay web = program("web", 1).join(host(1), host(2)).start()) {
            assertThat(web.resolve("app")).containsExactly(app.address());
        }
    }

    @Test
    @Tag("slow")
    void anUnreachableClusterFailsAfterTheTimeout() {
        assertThatIOException()
                .isThrownBy(() ->
                        program("app", 2).join(host(9)).timeout(Duration.ZERO).start())
                .withMessageContainingAll("cannot reach the cluster at " + host(9), "the option timeout");
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .doesNotContain("dunlin-start-app");
    }

    /** Returns a port that accepts connections and never responds, like that of a paused member. */
    private static ServerSocket pausedMember(int host) throws IOException {
        return new ServerSocket(GossipConfig.DEFAULT_PORT, 50, InetAddress.getByName(host(host)));
    }

    @Test
    @Tag("slow")
    void aPausedSeedDoesNotStopAProgramThatMayFoundTheCluster() throws IOException {
        try (ServerSocket _ = pausedMember(2);
                Overlay web = program("web", 1).join(host(2), host(1)).start()) {
            assertThat(web.resolve("web")).containsExactly(web.address());
        }
    }

    @Test
    @Tag("slow")
    void aPausedSeedIsNotReportedAsAWrongKey() throws IOException {
        try (ServerSocket _ = pausedMember(2)) {
            assertThatIOException()
                    .isThrownBy(program("web", 1).join(host(2)).timeout(Duration.ofSeconds(12))::start)
                    .withMessageContaining("no response")
                    .withMessageNotContaining("key");
        }
    }

    @Test
    @Tag("slow")
    void aProgramFoundsTheClusterIfItAdvertisesTheAddressOfASeed() throws IOException {
        try (Overlay web = program("web", 1).advertise(host(2)).join(host(2)).start()) {
            assertThat(web.joinAddress()).isEqualTo(host(2) + ":" + GossipConfig.DEFAULT_PORT);
        }
    }

    @Test
    void anInterruptEndsTheStart() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(
                        () -> program("app", 2).join(host(9)).timeout(FOREVER).start())
                .isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    @Tag("slow")
    void closingReleasesTheAddress() throws IOException {
        try (Overlay web = program("web", 1).start()) {
            try (Overlay _ = program("app", 2).join(web.joinAddress()).start()) {
                await(() -> web.network().peers().count() == 1);
            }
            await(() -> web.network().peers().count() == 0);
        }
    }

    @Test
    void aStateDirectoryKeepsTheAddress(@TempDir Path state) throws IOException {
        Overlay.Builder web = program("web", 1).subnet("10.7.0.0/24").state(state);
        InetAddress before;
        try (Overlay first = web.start()) {
            before = first.address();
        }
        try (Overlay second = web.start()) {
            assertThat(second.address()).isEqualTo(before);
        }
    }

    @Test
    void wrongSettingsNameTheirRemedy(@TempDir Path directory) {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        keyless("web", 1).keyFile(directory.resolve("missing")).start())
                .withMessageContaining("overlay-node keys create");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> program("web", 1).allowFrom("api").start())
                .withMessageContaining("add service(NAME)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> program("web", 1).tokenFile(directory).start())
                .withMessageContaining("a token cannot be combined with a key");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Overlay.named("web").key(new byte[5]))
                .withMessageContaining("expected 16, 24 or 32");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Overlay.named("web").join("http://host1"))
                .withMessageContaining("not a URL");
    }
}
