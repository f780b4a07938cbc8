package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests {@link NodePeers#subscribe} with real nodes, on loopback with in-memory endpoints. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class ClusterListenerTest {
    private static final NetworkSpec BACK = NetworkSpec.named("back").vni(4096).subnet("10.0.0.0/24");
    private static final NetworkSpec FRONT =
            NetworkSpec.named("front").vni(4097).subnet("10.0.1.0/24");
    private static final Duration LONG = Duration.ofSeconds(60);

    private final LoopbackNodes loopback = new LoopbackNodes();
    private final RecordingListener listener = new RecordingListener();

    private OverlayNode start(String name, int host) throws IOException {
        return loopback.start(loopback.config(name, "127.0.198." + host).gossip(loopback.gossip(name)));
    }

    private static Endpoint attach(OverlayNetwork network, String name, String address) throws IOException {
        return network.attach(EndpointSpec.named(name).address(address).inMemory());
    }

    private static void crash(OverlayNode node) throws IOException {
        node.parts().membership.member().orElseThrow().simulateCrash();
        node.close();
    }

    private static boolean hasListenerThread(String node) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("dunlin-cluster-listener-" + node));
    }

    @Test
    void theCurrentStateComesFirstAndThenTheChanges() throws Exception {
        try (var a = start("a", 1)) {
            OverlayNetwork back = a.network(BACK);
            attach(back, "local", "10.0.0.2");
            try (var b = start("b", 2)) {
                attach(b.network(FRONT), "proxy", "10.0.1.3");
                OverlayNetwork onB = b.network(BACK);
                Endpoint web = attach(onB, "web", "10.0.0.3");
                assertThat(back.peers().await("web", LONG)).isPresent();

                a.peers().subscribe(listener);
                listener.expect("joined b", "added back/web@b", "initialized");
                attach(onB, "db", "10.0.0.4");
                listener.expect("added back/db@b");
                web.close();
                listener.expect("removed back/web@b");
                OverlayNetwork front = a.network(FRONT);
                listener.expect("added front/proxy@b");
                front.close();
                listener.expect("removed front/proxy@b");
            }
            listener.expect("removed back/db@b", "left b");
        }
    }

    @Test
    void aRestartBeforeTheFailureIsDetectedIsReported() throws Exception {
        try (var a = start("a", 1);
                var b = start("b", 2)) {
            a.network(BACK);
            attach(b.network(BACK), "web", "10.0.0.3");
            assertThat(a.networks().getFirst().peers().await("web", LONG)).isPresent();
            a.peers().subscribe(listener);
            listener.expect("joined b", "added back/web@b", "initialized");
            NodeConfig same = b.config()
                    .gossip(loopback.gossip("b")
                            .listen(b.gossipAddress().orElseThrow().toString()));

            crash(b);
            try (var again = OverlayNode.start(same)) {
                attach(again.network(BACK), "web", "10.0.0.3");

                // On a slow machine, the failure may be detected after all.
                await(
                        () -> listener.events().toString(),
                        () -> listener.events().lastIndexOf("added back/web@b") > 1);
                assertThat(listener.events().subList(3, listener.events().size()))
                        .containsSubsequence("restarted b", "added back/web@b")
                        .containsOnlyOnce("restarted b")
                        .doesNotContain("left b");
            }
        }
    }

    @Tag("slow")
    @Test
    void theEndpointsOfAFailedNodeAreHeld() throws Exception {
        try (var a = start("a", 1);
                var b = start("b", 2)) {
            OverlayNetwork back = a.network(BACK);
            attach(b.network(BACK), "web", "10.0.0.3");
            assertThat(back.peers().await("web", LONG)).isPresent();
            a.peers().subscribe(listener);
            listener.expect("joined b", "added back/web@b", "initialized");

            crash(b);

            listener.expect("failed b", "changed back/web@b held");
            var late = new RecordingListener();
            a.peers().subscribe(late);
            late.expect("joined b", "failed b", "added back/web@b held", "initialized");
        }
    }

    @Test
    void aBlockedListenerDelaysNeitherTheNodeNorOtherListeners() throws Exception {
        var release = new CompletableFuture<Boolean>();
        var blocked = new RecordingListener() {
            @Override
            void on(String event) {
                super.on(event);
                release.join();
            }
        };
        try (var a = start("a", 1)) {
            a.network(BACK);
            a.peers().subscribe(blocked);
            a.peers().subscribe(listener);
            blocked.expect("initialized");
            try (var b = start("b", 2)) {
                attach(b.network(BACK), "web", "10.0.0.3");
                listener.expect("initialized", "joined b", "added back/web@b");
                await(() -> a.health().problems().isEmpty());
            }
            listener.expect("removed back/web@b", "left b");

            release.complete(true);

            blocked.expect("joined b", "added back/web@b", "removed back/web@b", "left b");
        } finally {
            release.complete(true);
        }
    }

    @Test
    void aListenerThatThrowsOrInterruptsItselfIsReportedAndCalledAgain() throws Exception {
        var failing = new RecordingListener() {
            @Override
            void on(String event) {
                super.on(Thread.currentThread().isInterrupted() ? "interrupted" : event);
                Thread.currentThread().interrupt();
                throw new AssertionError("a bug of the application");
            }
        };
        try (var a = start("a", 1)) {
            a.peers().subscribe(failing);
            try (var _ = start("b", 2)) {
                failing.expect("initialized", "joined b");
            }
            failing.expect("left b");
            assertThat(a.health().problems().toString()).contains("a cluster listener", "a bug of the application");
        }
    }

    @Test
    @SuppressWarnings("try") // The node is closed early on purpose.
    void aListenerMayWaitForTheNodeAndCloseIt() throws Exception {
        try (var a = start("a", 1);
                var b = start("b", 2)) {
            var callsBack = new FutureTask<>((Callable<String>) () -> {
                String found =
                        a.network(BACK).peers().await("web", LONG).orElseThrow().node();
                a.close();
                return found;
            });
            a.peers().subscribe(new ClusterListener() {
                @Override
                public void nodeJoined(String node) {
                    callsBack.run();
                }
            });

            attach(b.network(BACK), "web", "10.0.0.3");

            assertThat(callsBack.get()).isEqualTo("b");
        }
    }

    @Test
    @SuppressWarnings("try") // The node is closed early on purpose.
    void closingTheHandleOrTheNodeEndsTheCallsAndTheThread() throws Exception {
        var second = new RecordingListener();
        try (var a = start("listening", 1)) {
            assertThat(hasListenerThread("listening")).isFalse();
            Closeable handle = a.peers().subscribe(listener);
            listener.expect("initialized");
            assertThat(hasListenerThread("listening")).isTrue();
            handle.close();
            handle.close();
            await(() -> !hasListenerThread("listening"));

            try (var b = start("b", 2)) {
                attach(b.network(BACK), "web", "10.0.0.3");
                assertThat(a.network(BACK).peers().await("web", LONG)).isPresent();
                a.peers().subscribe(second);
                second.expect("joined b", "added back/web@b", "initialized");
                a.close();
            }

            await(() -> !hasListenerThread("listening"));
            assertThat(listener.events()).hasSize(1);
            assertThat(second.events()).hasSize(3);
            assertThatThrownBy(() -> a.peers().subscribe(listener))
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            e -> assertThat(e.reason()).isEqualTo(RefusedException.Reason.CLOSED));
        }
    }

    @Test
    @SuppressWarnings("NullAway")
    void withoutGossipTheStateIsEmptyAndNullIsRejected() throws Exception {
        try (var a = OverlayNode.start(loopback.config("a", "127.0.198.1"))) {
            a.peers().subscribe(listener);
            listener.expect("initialized");
            assertThatNullPointerException().isThrownBy(() -> a.peers().subscribe(null));
        }
    }
}
