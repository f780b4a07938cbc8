package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Loop;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.platform.Platform;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fails the loops that a running node's supervisor lists, so a new loop is covered without a change here. */
@Timeout(180)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class SupervisedLoopsTest {
    private static final NetworkSpec NETWORK =
            NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").encrypted();

    private final LoopbackNodes loopback = new LoopbackNodes();

    private OverlayNode start(String name, int host) throws IOException {
        return loopback.start(loopback.config(name, "127.0.247." + host)
                .workers(1)
                .gossip(loopback.gossip(name)
                        .encrypted(KeyRing.of("k".repeat(16).getBytes(UTF_8)))));
    }

    private static Endpoint attach(OverlayNode node, int host) throws IOException {
        return node.network(NETWORK)
                .attach(EndpointSpec.named(node.name())
                        .address("10.0.0." + host)
                        .inMemory());
    }

    private static List<Problem> problemsOfThreads(OverlayNode node) {
        return node.health().problems().stream()
                .filter(problem -> problem.subject().startsWith("thread "))
                .toList();
    }

    private static boolean isReady(OverlayNode node) {
        return node.cluster().orElseThrow().endpoints() >= 1
                && node.keys().orElseThrow().peers() == 1
                && node.waitsFor().isEmpty();
    }

    /** Fails a loop, and waits until the node has counted that. */
    private static void fail(OverlayNode node, Loop loop) {
        var failure = new AssertionError("injected");
        loop.inject(failure);
        await(loop::name, () -> node.stats().errors().containsKey("thread " + loop.name() + ": " + failure));
    }

    @Test
    void eachLoopRecoversAndOnlyTheWorkerIsFatal() throws Exception {
        try (var node = start("failing", 1);
                var _ = node.peers().subscribe(new ClusterListener() {})) {
            Endpoint own = attach(node, 2);
            // The first socket starts the threads of the endpoint's stack.
            node.networks()
                    .getFirst()
                    .attach(EndpointSpec.named("sockets").address("10.0.0.4").inMemory())
                    .datagramSocket(0)
                    .close();
            List<Loop> loops = node.supervisor().loops();
            List<Loop> workers = loops.stream()
                    .filter(loop -> loop.name().equals("dunlin-failing"))
                    .toList();
            assertThat(loops).hasSizeGreaterThan(5);

            for (Loop loop : loops) {
                if (!workers.contains(loop)) {
                    fail(node, loop);
                }
            }

            // A new peer needs gossip, its updates, a key and the data path.
            try (var peer = start("peer", 2)) {
                Endpoint other = attach(peer, 3);
                await(() -> isReady(node) && isReady(peer));
                LoopbackNodes.carries(own, other, 1);
                LoopbackNodes.carries(other, own, 2);
            }
            assertThat(node.supervisor().loops().stream().map(Loop::name))
                    .containsAll(loops.stream().map(Loop::name).toList());
            assertThat(problemsOfThreads(node)).isEmpty();

            workers.getFirst().inject(new AssertionError("injected"));
            await(() -> !problemsOfThreads(node).isEmpty());
            assertThat(problemsOfThreads(node))
                    .containsExactly(new Problem(
                            Problem.FATAL,
                            "thread dunlin-failing",
                            "it has ended after java.lang.AssertionError: injected: restart the program"));
        }
    }

    @Test
    void aLoopThatKeepsFailingIsAProblemUntilItRecovers() throws IOException {
        var isBroken = new AtomicBoolean(true);
        try (var node = start("retrying", 3)) {
            node.supervisor().complete("task", () -> {
                if (isBroken.get()) {
                    throw new IllegalStateException("broken");
                }
            });
            await(() -> !problemsOfThreads(node).isEmpty());
            assertThat(problemsOfThreads(node)).singleElement().satisfies(problem -> {
                assertThat(problem.kind()).isEqualTo(Problem.ERROR);
                assertThat(problem.detail()).endsWith("keeps retrying: java.lang.IllegalStateException: broken");
            });

            isBroken.set(false);
            await(() -> node.supervisor().faults().isEmpty());
            assertThat(problemsOfThreads(node)).isEmpty();
        }
    }

    /** The event loop catches one kind of error, and the protocol the other. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecurringFailureOfGossipIsAProblemUntilAQuietMinuteHasPassed(boolean isOfTheJvm) throws IOException {
        var skipped = new AtomicLong();
        NodeConfig config = loopback.config("gossiping", "127.0.247.4").gossip(loopback.gossip("gossiping"));
        try (var node = OverlayNode.start(config, Platform.choose(config), () -> System.nanoTime() + skipped.get())) {
            Table table = node.parts().membership.member().orElseThrow().table("test");
            var _ = table.watch(_ -> {
                throw isOfTheJvm ? new StackOverflowError("broken") : new AssertionError("broken");
            });
            for (String key : List.of("first", "second")) {
                var _ = table.put(key, Bytes.utf8(key));
            }
            await(() -> !problemsOfThreads(node).isEmpty());
            assertThat(problemsOfThreads(node)).singleElement().satisfies(problem -> {
                assertThat(problem.subject()).isEqualTo("thread dunlin-gossip-gossiping");
                assertThat(problem.detail()).endsWith("Error: broken (2 times)");
            });

            skipped.set(Duration.ofMinutes(1).toNanos());
            assertThat(problemsOfThreads(node)).isEmpty();
        }
    }

    @Test
    void aNodeThatCannotStartItsThreadsReleasesItsPort() throws IOException {
        NodeConfig config = loopback.config("limited", "127.0.247.5").gossip(loopback.gossip("limited"));
        Platform real = Platform.choose(config);
        // The node has bound the port of its data path by the time that it starts gossip.
        InvocationHandler limited = (_, method, arguments) -> {
            if (method.getName().equals("startGossip")) {
                throw new OutOfMemoryError("unable to create native thread: simulated by the test");
            }
            return method.invoke(real, arguments);
        };
        var platform = (Platform)
                Proxy.newProxyInstance(Platform.class.getClassLoader(), new Class<?>[] {Platform.class}, limited);

        assertThatThrownBy(() -> OverlayNode.start(config, platform, System::nanoTime))
                .isInstanceOf(OutOfMemoryError.class);
        start("limited", 5).close();
    }
}
