package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.hooks.NonBlocking;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.transport.TransportCounter;
import io.dunlin.gossip.wire.Bytes;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the embedding API on loopback. */
@Timeout(60)
class GossipTest {
    private static final GossipConfig CONFIG =
            GossipConfig.named("a").listen("127.0.0.1:0").profile(Profile.local());

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    private interface OnProtocolThread extends GossipListener, NonBlocking {}

    @AfterEach
    void end() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private JavaMember member(String name, String... seeds) throws IOException {
        var member = JavaMember.start(name, config -> config.join(seeds));
        open.push(member);
        return member;
    }

    @Test
    void membersDiscoverEachOtherAndExchangeUpdates() throws Exception {
        var a = member("a");
        var b = member("b", a.address());
        a.await("joined b");
        b.await("joined a");

        a.gossip().send("b", Bytes.utf8("one"));
        b.await("message one");
        assertThat(b.gossip().broadcast(Bytes.utf8("all"))).isTrue();
        a.await("message all");
        assertThat(a.gossip()
                        .sendReliably("b", Bytes.utf8("large".repeat(100_000)))
                        .get())
                .isEqualTo(Gossip.Delivery.DELIVERED);
        b.await("message " + "large".repeat(100_000));
        assertThat(a.gossip().sendReliably("nobody", Bytes.utf8("x")).get()).isEqualTo(Gossip.Delivery.NO_SUCH_MEMBER);
        a.gossip().updateMeta(Bytes.utf8("new"));
        b.await("updated a new");

        assertThat(b.gossip().member("a").orElseThrow().meta().text()).isEqualTo("new");
        assertThat(a.gossip().local().name()).isEqualTo("a");
        assertThat(a.gossip().members()).extracting(Member::name).containsExactlyInAnyOrder("a", "b");
        GossipStats stats = a.gossip().stats();
        assertThat(stats.transport()).containsOnlyKeys(TransportCounter.values());
        assertThat(stats.transport().get(TransportCounter.STREAM_BYTES_SENT)).isPositive();
        assertThat(stats.drops()).isEmpty();
        assertThat(stats.health()).isZero();
    }

    @Test
    void gracefulLeaveIsReportedAsLeft() throws Exception {
        var a = member("a");
        var b = member("b", a.address());
        a.await("joined b");
        b.await("joined a"); // a member that knows no peers cannot announce that it leaves

        b.gossip().leave(Duration.ofSeconds(5)).get(10, TimeUnit.SECONDS);
        b.close();

        a.await("left b");
        assertThat(a.gossip().members()).hasSize(2);
        assertThat(a.gossip().liveMembers()).extracting(Member::name).containsExactly("a");
        assertThat(a.events().all(event -> event.startsWith("failed"))).isEmpty();
    }

    @Test
    void seedThatStartsLaterIsJoined() throws Exception {
        var early = member("early");
        String address = early.address();
        early.close();
        var waiting = member("waiting", address);

        var late = JavaMember.start("late", config -> config.listen(address));
        open.push(late);

        waiting.await("joined late");
        late.await("joined waiting");
    }

    @Test
    void joinReportsResponsesAndErrors() throws Exception {
        var a = member("a");
        var b = member("b");
        var gone = member("gone");
        String goneAddress = gone.address();
        gone.close();

        Gossip.Joined joined = a.gossip()
                .join(List.of(HostPort.parse(b.address(), 0), HostPort.parse(goneAddress, 0)))
                .get(10, TimeUnit.SECONDS);

        assertThat(joined.answered()).isEqualTo(1);
        assertThat(joined.errors())
                .singleElement()
                .asString()
                .startsWith(goneAddress + ": cannot connect: Connection refused");
    }

    @Test
    void rowsOfTablesReachTheOthers() throws Exception {
        var a = JavaMember.start("a", config -> config.tables(TableLimits.DEFAULT));
        open.push(a);
        var b = JavaMember.start(
                "b", config -> config.tables(TableLimits.DEFAULT).join(a.address()));
        open.push(b);
        a.await("joined b");
        var seen = new CompletableFuture<RowChange>();
        b.gossip().tables().table("endpoints").watch(seen::complete);

        a.gossip()
                .tables()
                .table("endpoints")
                .put("web.1", Bytes.utf8("10.0.0.2"))
                .get(10, TimeUnit.SECONDS);

        assertThat(seen.get(20, TimeUnit.SECONDS).toString()).contains("web.1");
        b.gossip().send("a", Bytes.utf8("and messages too"));
        a.await("message and messages too");
        assertThat(a.events().all(event -> event.startsWith("message"))).hasSize(1);
        assertThatIllegalStateException()
                .isThrownBy(() -> member("none").gossip().tables());
    }

    @Test
    void listenerRunsOnADaemonThreadThatStopsOnClose() throws Exception {
        var threads = ConcurrentHashMap.<Thread>newKeySet();
        var gossip = Gossip.start(CONFIG, new GossipListener() {
            @Override
            public void joined(Member member) {
                threads.add(Thread.currentThread());
            }
        });

        gossip.close();

        assertThat(threads).singleElement().satisfies(thread -> {
            assertThat(thread.getName()).isEqualTo("dunlin-gossip-a-listener");
            assertThat(thread.isDaemon()).isTrue();
            thread.join();
        });
    }

    @Test
    void aNodesWatchersRunOnTheProtocolThread() throws Exception {
        try (var gossip = Gossip.start(CONFIG.tables(TableLimits.DEFAULT), new OnProtocolThread() {})) {
            var thread = new CompletableFuture<Thread>();
            Table table = gossip.tables().table("t");
            table.watch(_ -> thread.complete(Thread.currentThread()));
            table.put("k", Bytes.EMPTY).get();

            assertThat(thread.resultNow().getName()).isEqualTo("dunlin-gossip-a");
        }
    }

    @Test
    void membersShareThreads() throws Exception {
        Set<Thread> seen = ConcurrentHashMap.newKeySet();
        var listener = new GossipListener() {
            @Override
            public void joined(Member member) {
                seen.add(Thread.currentThread());
            }
        };
        try (var threads = GossipThreads.start(2)) {
            var first = Gossip.start(CONFIG, listener, threads);
            try (first;
                    var second = Gossip.start(CONFIG.seeds(List.of()), listener, threads);
                    var third = Gossip.start(CONFIG, listener, threads)) {
                assertThat(second.members()).hasSize(1);
                assertThat(third.members()).hasSize(1);
            }
            assertThat(seen)
                    .hasSize(2)
                    .allSatisfy(thread -> assertThat(thread.isAlive()).isTrue());
        }
        for (Thread thread : seen) {
            thread.join();
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GossipThreads.start(0))
                .withMessageContaining("1 to 64");
    }

    @Test
    void closeReleasesThePortOfAMemberOnASharedThread() throws Exception {
        try (var threads = GossipThreads.start(1)) {
            for (int i = 0; i < 50; i++) {
                InetSocketAddress address;
                try (var member = Gossip.start(CONFIG, GossipListener.NONE, threads)) {
                    address = member.local().address();
                }
                try (var udp = new DatagramSocket(address)) {
                    assertThat(udp.isBound()).isTrue();
                }
            }
        }
    }

    @Test
    void listenerExceptionsAreIsolated() throws Exception {
        var a = Gossip.start(CONFIG, new GossipListener() {
            @Override
            public void joined(Member member) {
                throw new IllegalStateException("as asked for by a test");
            }
        });
        open.push(a);
        var b = member("b", HostPort.text(a.local().address()));

        b.await("joined a");
        b.gossip().sendReliably("a", Bytes.utf8("x")).get(10, TimeUnit.SECONDS);

        assertThat(a.member("b")).isPresent();
    }

    @Test
    void aListenerMayCloseIt() throws Exception {
        var closed = new CompletableFuture<Thread>();
        var self = new CompletableFuture<Gossip>();
        var a = Gossip.start(CONFIG, new GossipListener() {
            @Override
            public void message(Bytes data) {
                self.join().close();
                closed.complete(Thread.currentThread());
            }
        });
        self.complete(a);
        var b = member("b", HostPort.text(a.local().address()));
        b.await("joined a");

        b.gossip().send("a", Bytes.utf8("close"));

        closed.get(20, TimeUnit.SECONDS).join();
    }

    @Test
    void closeIsIdempotentAndCompletesPendingFutures() throws Exception {
        var a = Gossip.start(CONFIG);
        Member local = a.local();
        var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        open.push(silent);
        CompletableFuture<Gossip.Joined> pending = a.join(List.of(new HostPort("127.0.0.1", silent.getLocalPort())));

        a.close();
        a.close();

        pending.handle((joined, failure) -> joined).get(20, TimeUnit.SECONDS); // the future completed, normally or not
        assertThatIllegalStateException()
                .isThrownBy(() -> a.broadcast(Bytes.EMPTY))
                .withMessage("gossip \"a\" is closed");
        // the port has been released
        open.push(Gossip.start(CONFIG.listen(HostPort.text(local.address()))));
    }

    @Test
    void portInUseIsReportedWithoutLeaks() throws Exception {
        var a = member("a");

        assertThatThrownBy(() -> Gossip.start(GossipConfig.named("taken").listen(a.address())))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(a.address())
                .hasMessageContaining("choose a different one");

        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("dunlin-gossip-taken")) {
                thread.join();
            }
        }
    }

    @Test
    void requiresAReachableAddress() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Gossip.start(GossipConfig.named("a")))
                .withMessageContaining("listens on all addresses (0.0.0.0:7946)")
                .withMessageContaining("advertise");
        assertThatThrownBy(() -> Gossip.start(GossipConfig.named("a").listen("no-such-host.invalid")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("unknown host in the listen address no-such-host.invalid:7946");
    }

    @Test
    void aMemberWithoutAKeyStartsOnlyOnLoopback() throws IOException {
        var local = GossipConfig.named("a").listen("localhost:0");
        Gossip.start(local).close();

        for (var exposed : List.of(
                local.listen("0.0.0.0:0").advertise("127.0.0.1"),
                local.advertise("192.0.2.1"),
                local.join("192.0.2.1"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Gossip.start(exposed))
                    .withMessageContaining("overlay-node keys create cluster.key")
                    .withMessageEndingWith("or set plaintext");
        }
    }

    @Test
    void advertisedAddressMayDifferFromListenAddress() throws Exception {
        var a = JavaMember.start(
                "a", config -> config.listen("0.0.0.0:0").advertise("127.0.0.1").plaintext());
        open.push(a);
        var b = member("b", a.address());

        b.await("joined a");

        assertThat(a.address()).startsWith("127.0.0.1:");
        assertThat(HostPort.text(b.gossip().member("a").orElseThrow().address()))
                .isEqualTo(a.address());
    }

    @Test
    void aMessageThatIsTooLongIsRefusedToTheCaller() throws Exception {
        var a = member("a").gossip();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> a.broadcast(Bytes.wrap(new byte[1500])))
                .withMessageContaining("1500 bytes")
                .withMessageContaining("sendReliably");
        assertThatIllegalArgumentException().isThrownBy(() -> a.send("a", Bytes.wrap(new byte[1500])));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> a.sendReliably("a", Bytes.wrap(new byte[(20 << 20) + 1])));
        assertThatIllegalArgumentException().isThrownBy(() -> a.updateMeta(Bytes.wrap(new byte[513])));
        assertThatIllegalArgumentException().isThrownBy(() -> a.join(List.of()));
    }

    @Test
    void broadcastsBeyondTheLimitAreRefusedAtOnce() throws Exception {
        var held = new CompletableFuture<Void>();
        var a = Gossip.start(CONFIG, new OnProtocolThread() {
            @Override
            public void updated(Member member) {
                held.join(); // block the event loop, so that nothing is sent
            }
        });
        open.push(a);
        a.updateMeta(Bytes.utf8("now"));

        int taken = 0;
        for (int i = 0; i < UserMessages.MAX_BROADCASTS + 10; i++) {
            taken += a.broadcast(Bytes.utf8("x")) ? 1 : 0;
        }
        held.complete(null);

        // broadcasts submitted before the listener blocked may already have completed
        assertThat(taken).isBetween(UserMessages.MAX_BROADCASTS, UserMessages.MAX_BROADCASTS + 9);
    }

    @Test
    void messagesBeyondTheLimitAreDroppedAndCountedUntilTheQueueDrains() throws Exception {
        var blocked = new CompletableFuture<Void>();
        var held = new CompletableFuture<Void>();
        var a = Gossip.start(CONFIG, new OnProtocolThread() {
            @Override
            public void updated(Member member) {
                blocked.complete(null);
                held.join();
            }
        });
        open.push(a);
        open.push(() -> held.complete(null));
        a.updateMeta(Bytes.utf8("now"));
        blocked.get();

        var message = Bytes.wrap(new byte[1024 - PendingSends.OVERHEAD]);
        for (int i = 0; i < PendingSends.MAX_BYTES / 1024 + 10; i++) {
            a.send("nobody", message);
        }
        held.complete(null);
        // Requests run in order, so the queue is empty once this one has completed.
        assertThat(a.sendReliably("nobody", message).get()).isEqualTo(Gossip.Delivery.NO_SUCH_MEMBER);
        a.send("nobody", message);

        assertThat(a.stats().transport()).containsEntry(TransportCounter.PACKETS_NOT_SENT_FULL, 10L);
    }
}
