package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.transport.internal.MemoryNetwork;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.PacketCodec;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Makes a user's mistakes with two members on loopback. Each must work, or fail at once with its cause. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings({"NullAway", "FutureReturnValueIgnored"}) // These are the mistakes.
class GossipMisuseTest {
    private static final Bytes DATA = Bytes.utf8("data");

    private final KeyRing ring = KeyRing.of(Bytes.utf8("0123456789abcdef").array());
    private final GossipThreads threads = GossipThreads.start(2);
    private final BlockingQueue<String> receivedByB = new LinkedBlockingQueue<>();
    private final Gossip a;
    private final Gossip b;
    private final Table table;
    private volatile Consumer<Bytes> listenerOfA = _ -> {};

    GossipMisuseTest() throws IOException {
        a = start("a", data -> listenerOfA.accept(data));
        b = start("b", data -> receivedByB.add(data.text()));
        table = a.tables().table("t");
        assertThat(a.join(addressOf(b)).join().answered()).isOne();
    }

    private GossipConfig config(String name) {
        return GossipConfig.named(name).listen("127.0.0.1:0").encrypted(ring).tables(TableLimits.DEFAULT);
    }

    private Gossip start(String name, Consumer<Bytes> messages) throws IOException {
        var listener = new GossipListener() {
            @Override
            public void message(Bytes data) {
                messages.accept(data);
            }
        };
        return Gossip.start(config(name), listener, threads);
    }

    private static List<HostPort> addressOf(Gossip member) {
        return List.of(new HostPort("127.0.0.1", member.local().address().getPort()));
    }

    private static void allThrow(Class<? extends Exception> type, ThrowingCallable... mistakes) {
        for (int i = 0; i < mistakes.length; i++) {
            assertThatThrownBy(mistakes[i], "mistake %d", i).isInstanceOf(type);
        }
    }

    @AfterEach
    void stop() {
        threads.close();
    }

    @Test
    void nullIsRefusedAtOnce() {
        allThrow(
                NullPointerException.class,
                () -> config("c").encrypted(null),
                () -> config("c").profile(null),
                () -> config("c").label(null),
                () -> config("c").meta(null),
                () -> Gossip.start(config("c"), null),
                () -> Gossip.startInMemory(config("c"), GossipListener.NONE, null),
                () -> a.member(null),
                () -> a.send(null, DATA),
                () -> a.send("b", null),
                () -> a.sendReliably(null, DATA),
                () -> a.broadcast(null),
                () -> a.updateMeta(null),
                () -> a.rotateKeys(null),
                () -> a.join(null),
                () -> a.leave(null),
                () -> a.tables().table(null),
                () -> a.tables().synchronize(null),
                () -> table.get(null),
                () -> table.put(null, DATA),
                () -> table.put("k", null),
                () -> table.remove(null),
                () -> table.watch(null),
                () -> new TableLimits(1, 1, 1, 1, null, null),
                () -> new MemoryNetwork(null),
                () -> new RotatingKeys(null),
                () -> new PacketCodec("", ring, false, null));
    }

    @Test
    void aProfileNeedsPositiveIntervals() {
        Duration one = Duration.ofSeconds(1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Profile(one, one, 3, 4, 6, 8, Duration.ZERO, 3, one, one, one, 4))
                .withMessageContaining("gossipInterval");
    }

    @Test
    void aClosedKeyRingServesItsRunningMembersAndIsWipedAfterTheLast() throws InterruptedException {
        KeyRing.Key key = ring.primary();
        String inUse = addressOf(a).getFirst().toString();
        assertThatThrownBy(() -> Gossip.start(config("c").listen(inUse))).isInstanceOf(IOException.class);

        ring.close();

        assertThat(a.sendReliably("b", DATA).join()).isEqualTo(Gossip.Delivery.DELIVERED);
        assertThat(receivedByB.take()).isEqualTo("data");
        allThrow(
                IllegalStateException.class,
                () -> Gossip.start(config("c")),
                () -> ring.install(Bytes.utf8("fedcba9876543210").array()));
        a.close();
        a.close();
        assertThat(key.getEncoded()).isNotNull();
        threads.close();
        assertThat(key.getEncoded()).isNull();
        assertThat(ring.keys()).isEmpty();
    }

    @Test
    void aMemberThatRestartsWithoutLeavingIsReportedEvenToAListenerThatKnowsOnlyUpdates() throws Exception {
        var updated = new LinkedBlockingQueue<Member>();
        var listener = new GossipListener() {
            @Override
            public void updated(Member member) {
                updated.add(member);
            }
        };
        Gossip watcher = Gossip.start(config("watcher"), listener, threads);
        assertThat(watcher.join(addressOf(b)).join().answered()).isOne();
        Member before = b.local();
        long firstRun = watcher.runId("b").orElseThrow();

        b.close();
        Gossip again = Gossip.start(config("b").listen(HostPort.text(before.address())), GossipListener.NONE, threads);
        again.join(addressOf(watcher));

        assertThat(updated.take()).isEqualTo(before);
        assertThat(watcher.runId("b")).isEqualTo(again.runId("b"));
        assertThat(watcher.runId("b").orElseThrow()).isNotEqualTo(firstRun);
        assertThat(watcher.runId("unknown")).isEmpty();
    }

    @Test
    void aClosedMemberRefusesEverythingButReads() {
        table.put("k", DATA).join();
        Table.Watching watching = table.watch(_ -> {});
        a.close();
        a.close();
        watching.close();

        allThrow(
                IllegalStateException.class,
                () -> a.send("b", DATA),
                () -> a.sendReliably("b", DATA),
                () -> a.broadcast(DATA),
                () -> a.updateMeta(DATA),
                () -> a.rotateKeys(List.of()),
                () -> a.join(addressOf(b)),
                () -> a.leave(Duration.ZERO),
                () -> table.watch(_ -> {}));
        assertThat(table.put("k", DATA).exceptionNow()).hasMessage("gossip \"a\" is closed");
        assertThat(table.remove("k")).isCompletedExceptionally();
        assertThat(a.tables().synchronize("b")).isCompletedExceptionally();
        assertThat(table.rows()).hasSize(1);
    }

    @Test
    void aRotatedKeyIsUsedAndCounted() throws InterruptedException {
        List<byte[]> keys = List.of(Bytes.utf8("fedcba9876543210").array());
        assertThat(a.encryptedWithNewestKey()).isZero();
        a.rotateKeys(keys);
        b.rotateKeys(keys);
        while (a.encryptedWithNewestKey() == 0) { // The key is used once b's announcement has arrived.
            a.sendReliably("b", DATA).join();
            assertThat(receivedByB.take()).isEqualTo("data");
        }
        assertThat(a.encryptedWithNewestKey()).isPositive();
    }

    @Test
    void closingThePoolClosesItsMembersAndCompletesEveryFuture() {
        var futures = new ArrayList<CompletableFuture<?>>();
        futures.add(a.leave(ChronoUnit.FOREVER.getDuration()));
        Thread closer = Thread.ofPlatform().start(threads::close);
        for (int i = 0; i < 1000 && closer.isAlive(); i++) {
            futures.add(table.put("k" + i, DATA));
            futures.add(a.tables().synchronize("b"));
        }
        threads.close();

        for (CompletableFuture<?> future : futures) {
            assertThat(future.handle((_, e) -> e == null || e.getMessage().endsWith("is closed"))
                            .join())
                    .isTrue();
        }
        assertThatIllegalStateException().isThrownBy(() -> start("c", _ -> {}));
    }

    @Test
    void anArrayMayBeReusedAfterTheCall() throws InterruptedException {
        byte[] array = {'x'};
        Bytes reused = Bytes.wrap(array);
        var resume = new CompletableFuture<Boolean>();
        threads.next().loop().execute(resume::join); // This holds up the protocol thread of a.
        GossipConfig config = config("c").meta(reused);
        a.send("b", reused);
        a.broadcast(reused);
        a.sendReliably("b", reused);
        a.updateMeta(reused);
        CompletableFuture<PutResult> put = table.put("k", reused);

        array[0] = 'y';
        resume.complete(true);
        put.join();

        assertThat(List.of(receivedByB.take(), receivedByB.take(), receivedByB.take()))
                .containsOnly("x");
        assertThat(List.of(config.meta(), a.local().meta(), table.get("k").value()))
                .containsOnly(Bytes.utf8("x"));
    }

    @Test
    void aListenerMayWaitForFutures() throws InterruptedException {
        listenerOfA = data -> {
            a.sendReliably("b", data).join();
            table.put("k", data).join();
            a.send("b", Bytes.utf8("done"));
        };

        b.send("a", DATA);

        assertThat(List.of(receivedByB.take(), receivedByB.take())).contains("done");
    }

    @Test
    void aDependentActionMayWaitForAFuture() {
        assertThat(table.put("k", DATA)
                        .thenApply(_ -> a.sendReliably("b", DATA).join())
                        .join())
                .isEqualTo(Gossip.Delivery.DELIVERED);
    }

    @Test
    void aMemberWhoseWatcherBlocksStillRespondsAndKeepsTheOrder() throws InterruptedException {
        var keys = new LinkedBlockingQueue<String>();
        var resume = new CompletableFuture<Boolean>();
        table.watch(change -> {
            keys.add(change.row().key());
            resume.join();
        });
        List.of("3", "1", "2").forEach(key -> table.put(key, DATA));
        assertThat(keys.take()).isEqualTo("3");

        assertThat(b.join(addressOf(a)).join().answered()).isOne();

        resume.complete(true);
        assertThat(List.of(keys.take(), keys.take())).containsExactly("1", "2");
    }

    @Test
    void aWatcherThatThrowsAnErrorOrInterruptsDoesNotAffectTheNext() {
        var isInterrupted = new CompletableFuture<Boolean>();
        table.watch(_ -> {
            Thread.currentThread().interrupt();
            throw new AssertionError("as asked for by a test");
        });
        table.watch(_ -> isInterrupted.complete(Thread.currentThread().isInterrupted()));

        assertThat(table.put("k", DATA).join()).isInstanceOf(PutResult.Accepted.class);
        assertThat(isInterrupted.join()).isFalse();
    }

    @Test
    void aWatcherMayCloseTheMemberAndItsPool() throws InterruptedException {
        var closer = new CompletableFuture<Thread>();
        table.watch(_ -> {
            a.close();
            threads.close();
            closer.complete(Thread.currentThread());
        });

        assertThat(table.put("k", DATA).join()).isInstanceOf(PutResult.Accepted.class);
        closer.join().join();
    }
}
