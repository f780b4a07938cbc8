package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.NodeConfig.SocketKind;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Makes a user's mistakes with a node. Each must work, fail at once with its cause, or show in the node's health. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
@SuppressWarnings("NullAway") // These are the mistakes.
class NodeMisuseTest {
    private static final String ADDRESS = "127.0.140.1";
    private static final byte[] KEY = "k".repeat(32).getBytes(UTF_8);
    private static final NetworkSpec SHOP = NetworkSpec.named("shop").vni(4096).subnet("10.0.0.0/24");

    private final LoopbackNodes loopback = new LoopbackNodes();

    private NodeConfig alone(String name) {
        return loopback.config(name, ADDRESS);
    }

    private NodeConfig keyed(String name, KeyRing ring) {
        return alone(name).gossip(loopback.gossip(name).encrypted(ring));
    }

    @Test
    void nullIsRefusedAtOnceAndChangesNothing() throws IOException {
        NodeConfig config = alone("nulls");
        try (var node = OverlayNode.start(config)) {
            OverlayNetwork shop = node.network(SHOP.encrypted());
            List<ThrowingCallable> mistakes = List.of(
                    () -> NodeConfig.named(null),
                    () -> config.dataPath(null),
                    () -> config.socket(null),
                    () -> config.aead(null),
                    () -> config.join((String) null),
                    () -> config.keyFile(null),
                    () -> config.gossip(null),
                    () -> config.keys(null),
                    () -> config.pools(null),
                    () -> config.names(null),
                    () -> NodeOptions.DEFAULT.gateway(null),
                    () -> NodeOptions.DEFAULT.drainTimeout(null),
                    () -> NodeOptions.DEFAULT.gracePeriod(null),
                    () -> NodeOptions.DEFAULT.clusterName(null),
                    () -> NodeOptions.DEFAULT.advertise(null),
                    () -> SHOP.subnet(null),
                    () -> new EndpointSpec("a", List.of(), "eth0", null, List.of(), null, 1),
                    () -> EndpointSpec.named("a").namespace(null),
                    () -> ServiceSpec.named("a").strategy(null),
                    () -> ServiceSpec.named("a").port(null),
                    () -> ServiceSpec.named("a").policy(null),
                    () -> OverlayNode.start(null),
                    () -> OverlayNode.start(config, null),
                    () -> node.network(null),
                    () -> node.network(NetworkSpec.named("other"), null),
                    () -> node.networks(List.of(NetworkSpec.named("other")), null),
                    () -> node.associate(null),
                    () -> node.trace(1, null),
                    () -> node.health().include(null),
                    () -> shop.attach(null),
                    () -> shop.services().watch(null),
                    () -> shop.services().setReadiness("a", null),
                    () -> shop.services().probe("a", null));
            for (int i = 0; i < mistakes.size(); i++) {
                assertThatThrownBy(mistakes.get(i), "mistake %d", i).isInstanceOf(NullPointerException.class);
            }
            assertThat(node.networks()).containsExactly(shop);
            assertThat(node.revealAssociations()).isEmpty();
        }
    }

    @Test
    void aHealthCheckThatReturnsNullIsAProblem() throws IOException {
        try (var node = OverlayNode.start(alone("check"))) {
            node.health().include(() -> null);

            assertThat(node.health().problems()).extracting(Problem::subject).containsExactly("health report");
        }
    }

    @Test
    void aBlockedWatcherIsAProblemInsteadOfBlockingTheReport() throws Exception {
        var entered = new CompletableFuture<Void>();
        var released = new CompletableFuture<Void>();
        try (var node = OverlayNode.start(alone("blocked"))) {
            OverlayNetwork shop = node.network(SHOP);
            var _ = shop.services().watch((_, _) -> {
                entered.complete(null);
                released.join();
            });
            var creation = new FutureTask<>(() -> shop.service(ServiceSpec.named("web")));
            Thread.ofPlatform().start(creation);
            entered.join();
            try {
                assertThat(node.health().problems())
                        .extracting(Problem::subject)
                        .containsExactly("service watcher");
            } finally {
                released.complete(null);
            }
            var _ = creation.get();
            assertThat(node.health().problems()).isEmpty();
        }
    }

    @Test
    void aWatcherWithAFailedAssertionDoesNotFailTheChange() throws Exception {
        try (var node = OverlayNode.start(alone("asserting"))) {
            OverlayNetwork shop = node.network(SHOP);
            var calls = new Semaphore(0);
            var _ = shop.services().watch((_, _) -> {
                throw new AssertionError("as asked for by a test");
            });
            var _ = shop.services().watch((_, _) -> calls.release());

            var _ = shop.service(ServiceSpec.named("web"));

            assertThat(calls.availablePermits()).isOne();
        }
    }

    /** The watcher runs on a thread of the node, which closing the node waits for. */
    @Test
    @Tag("slow")
    void aWatcherMayCloseItsNode() throws Exception {
        var returned = new Semaphore(0);
        try (var ring = KeyRing.of(KEY);
                var first = loopback.start(keyed("first", ring));
                var second = loopback.start(keyed("suicidal", ring).dataPath("127.0.140.2"))) {
            OverlayNetwork shop = first.network(SHOP);
            var _ = second.network(SHOP).services().watch((_, _) -> {
                assertThatCode(second::close).doesNotThrowAnyException();
                returned.release();
            });

            var _ = shop.service(ServiceSpec.named("web"));

            returned.acquire();
            awaitNoThreadOf("suicidal");
            assertThat(second.networks()).isEmpty();
        }
    }

    @Test
    void aWatcherMayCloseItsNetwork() throws Exception {
        try (var node = OverlayNode.start(alone("watching"))) {
            OverlayNetwork shop = node.network(SHOP);
            var _ = shop.attach(EndpointSpec.named("web").sockets());
            var _ = shop.services().watch((_, _) -> assertThatCode(shop::close).doesNotThrowAnyException());

            var _ = shop.service(ServiceSpec.named("web"));

            assertThat(node.networks()).isEmpty();
            assertThat(node.health().problems()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PORTABLE", "LINUX"})
    void anInterruptedStartKeepsTheStatusAndLeavesNothingBehind(SocketKind socket, @TempDir Path directory)
            throws Exception {
        String name = "starting-" + socket;
        try (var ring = KeyRing.of(KEY)) {
            NodeConfig config = stored(keyed(name, ring).socket(socket), directory);
            Thread.currentThread().interrupt();
            try {
                OverlayNode.start(config).close(); // The start succeeds if none of its steps has to wait.
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("interrupted");
            }

            assertThat(Thread.interrupted()).isTrue();
            awaitNoThreadOf(name);
            try (var again = OverlayNode.start(config)) {
                assertThat(again.dataPathPort()).isEqualTo(loopback.port());
            }
        }
    }

    /** A call that need not wait may succeed. One that fails must leave the name and the address free. */
    @Test
    void interruptedCallsKeepTheStatusAndHoldNothing(@TempDir Path directory) throws Throwable {
        try (var ring = KeyRing.of(KEY);
                var node = OverlayNode.start(stored(keyed("calls", ring), directory))) {
            interruptAndRepeat(() -> node.network(SHOP.encrypted()));
            OverlayNetwork shop = node.networks().getFirst();
            interruptAndRepeat(() -> shop.attach(EndpointSpec.named("a").sockets()));
            interruptAndRepeat(() -> shop.service(ServiceSpec.named("web")));

            assertThat(shop.endpoints()).hasSize(1);
            assertThat(shop.services().all()).hasSize(1);
            await(
                    () -> node.health().problems().toString(),
                    () -> node.health().problems().isEmpty());
        }
    }

    private static void interruptAndRepeat(ThrowingCallable call) throws Throwable {
        Thread.currentThread().interrupt();
        try {
            call.call();
            assertThat(Thread.interrupted()).isTrue();
        } catch (IllegalStateException e) {
            assertThat(e).hasMessageContaining("interrupted");
            assertThat(Thread.interrupted()).isTrue();
            call.call();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PORTABLE", "LINUX"})
    @Tag("slow")
    void anInterruptedCloseLeavesTheClusterAndStoresTheState(SocketKind socket, @TempDir Path directory)
            throws Exception {
        String name = "closing-" + socket;
        try (var ring = KeyRing.of(KEY);
                var peer = loopback.start(keyed("peer", ring).dataPath("127.0.140.2"))) {
            NodeConfig config = stored(keyed(name, ring).socket(socket), directory);
            OverlayNode node = OverlayNode.start(config);
            OverlayNetwork shop = node.network(NetworkSpec.named("shop").encrypted());
            var _ = shop.attach(EndpointSpec.named("a").sockets());
            EndpointSpec last = shop.attach(EndpointSpec.named("b").sockets()).spec();
            await(() -> !peer.peers().all().isEmpty());

            Thread.currentThread().interrupt();
            node.close();

            assertThat(Thread.interrupted()).isTrue();
            awaitNoThreadOf(name);
            new DatagramSocket(loopback.port(), InetAddress.getByName(ADDRESS)).close();
            await(() -> peer.peers().all().toString(), () -> peer.peers().all().isEmpty());
            try (var again = OverlayNode.start(config)) {
                Endpoint returned = again.network(shop.spec())
                        .attach(EndpointSpec.named("b").sockets());
                assertThat(returned.spec().addresses()).isEqualTo(last.addresses());
            }
        }
    }

    private static NodeConfig stored(NodeConfig config, Path directory) {
        return config.pools(PoolsConfig.DEFAULT.stateFile(directory.resolve("addresses")))
                .keys(KeysConfig.DEFAULT.ringFile(directory.resolve("ring")));
    }

    @Test
    void aClosedNodeStillAnswersQuestions() throws IOException {
        try (var ring = KeyRing.of(KEY)) {
            OverlayNode node = OverlayNode.start(keyed("closed", ring));
            var _ = node.network(SHOP.encrypted());
            node.close();
            node.close();

            assertThat(node.networks()).isEmpty();
            assertThat(node.health().problems())
                    .extracting(Problem::kind, Problem::subject)
                    .containsExactly(tuple(Problem.FATAL, "this node"));
            List<ThrowingCallable> questions = List.of(
                    node::stats,
                    node::keys,
                    node::waitsFor,
                    node::cluster,
                    node::gossipAddress,
                    node::bottlenecks,
                    node::keyProtection,
                    node::drainSockets,
                    () -> node.peers().all());
            for (int i = 0; i < questions.size(); i++) {
                assertThatCode(questions.get(i)).as("question %d", i).doesNotThrowAnyException();
            }
        }
    }

    private static void awaitNoThreadOf(String node) {
        Supplier<List<String>> threads = () -> Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("dunlin-") && name.contains("-" + node))
                .toList();
        await(() -> threads.get() + " are running", () -> threads.get().isEmpty());
    }
}
