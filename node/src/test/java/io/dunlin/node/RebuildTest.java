package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.platform.Platform;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.services.KnownServices;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Makes a gossiping node fail while it indexes an endpoint, through the clock that it reads at that point. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class RebuildTest {
    private static final NetworkSpec NETWORK =
            NetworkSpec.named("net").vni(4097).subnet("10.0.0.0/24");

    private final LoopbackNodes nodes = new LoopbackNodes();
    private final AtomicInteger failuresLeft = new AtomicInteger();
    private final AtomicLong skippedNanos = new AtomicLong();
    private volatile Runnable failure = () -> {
        throw new IllegalStateException("simulated bug");
    };
    private OverlayNode peer;
    private OverlayNode node;
    private OverlayNetwork theirs;
    private OverlayNetwork ours;

    @BeforeEach
    void start() throws IOException {
        peer = nodes.start(nodes.config("peer", "127.0.117.1").gossip(nodes.gossip("peer")));
        theirs = peer.network(NETWORK);
        NodeConfig config = nodes.config("self", "127.0.117.2").gossip(nodes.gossip("self"));
        node = OverlayNode.start(config, Platform.choose(config), this::nanoTime);
        ours = node.network(NETWORK);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
        peer.close();
    }

    private long nanoTime() {
        if (failuresLeft.get() > 0 && isIndexingEndpoint()) {
            failuresLeft.decrementAndGet();
            failure.run();
        }
        return System.nanoTime() + skippedNanos.get();
    }

    private static boolean isIndexingEndpoint() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(KnownServices.class.getName())
                        && frame.getMethodName().equals("entered")));
    }

    private static Endpoint attach(OverlayNetwork network, String name, int host) throws IOException {
        return network.attach(EndpointSpec.named(name).address("10.0.0." + host).inMemory());
    }

    private boolean resolves(String name) {
        return ours.services().zone().orElseThrow().addressesOf(name).isPresent();
    }

    @Test
    void aBugInOneUpdateLosesNoneOfItsBatch() throws Exception {
        Endpoint own = attach(ours, "own", 2);
        failuresLeft.set(1);
        List<Endpoint> endpoints;
        synchronized (node.parts().lock) { // The updates queue up, and form a batch.
            endpoints = List.of(attach(theirs, "a", 3), attach(theirs, "b", 4), attach(theirs, "c", 5));
            var rows = node.parts().membership.member().orElseThrow().table(EndpointRecord.TABLE);
            await(() -> rows.rows().size() == 4);
        }

        await(() -> resolves("a") && resolves("b") && resolves("c"));
        assertThat(failuresLeft).hasValue(0);
        await(() -> theirs.services().zone().orElseThrow().addressesOf("own").isPresent());
        for (Endpoint each : endpoints) {
            LoopbackNodes.carries(own, each, 7);
        }
    }

    private List<String> rebuildProblems() {
        return node.health().problems().stream()
                .filter(problem -> problem.subject().equals("routes and names"))
                .map(Problem::kind)
                .toList();
    }

    private void skipAMinuteAndAwaitAnAttempt() {
        skippedNanos.addAndGet(Duration.ofSeconds(61).toNanos());
        int before = failuresLeft.get();
        await(() -> failuresLeft.get() < before - 1);
    }

    @Test
    void aRebuildThatKeepsFailingIsFatalAndLeavesTheDataPathAlone() throws Exception {
        Endpoint own = attach(ours, "own", 2);
        Endpoint leaving = attach(ours, "leaving", 3);
        Endpoint known = attach(theirs, "known", 4);
        await(() -> resolves("known") && theirs.peers().find("own").isPresent());

        failuresLeft.set(Integer.MAX_VALUE);
        attach(theirs, "late", 5);
        await(() -> rebuildProblems().equals(List.of(Problem.ERROR)));
        leaving.close();
        LoopbackNodes.carries(own, known, 7);
        assertThat(resolves("known")).isTrue();
        assertThat(resolves("late")).isFalse();

        skipAMinuteAndAwaitAnAttempt();
        assertThat(rebuildProblems()).containsExactly(Problem.FATAL);

        failuresLeft.set(0);
        await(() -> rebuildProblems().isEmpty());
        assertThat(resolves("late")).isTrue();
        assertThat(resolves("leaving")).isFalse();
    }

    @Test
    void aRebuildThatLacksMemoryIsNeverFatal() throws Exception {
        failure = () -> {
            throw new OutOfMemoryError("simulated");
        };
        failuresLeft.set(Integer.MAX_VALUE);
        attach(theirs, "late", 5);
        await(() -> !rebuildProblems().isEmpty());

        skipAMinuteAndAwaitAnAttempt();
        assertThat(rebuildProblems()).containsExactly(Problem.ERROR);

        failuresLeft.set(0);
        await(() -> resolves("late"));
    }
}
