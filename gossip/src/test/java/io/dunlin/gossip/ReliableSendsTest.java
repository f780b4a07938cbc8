package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.Gossip.Delivery;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReliableSendsTest {
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final CountDownLatch hasJoined = new CountDownLatch(2);

    private Gossip start(String name, String... seeds) throws IOException {
        var config = GossipConfig.named(name).listen("127.0.0.1:0").profile(Profile.local());
        return Gossip.start(config.join(seeds), new GossipListener() {
            @Override
            public void joined(Member member) {
                if (!member.name().equals(name)) {
                    hasJoined.countDown();
                }
            }

            @Override
            public void message(Bytes data, Optional<String> sender) {
                received.add(sender.orElse("?") + ": " + data.text());
            }
        });
    }

    @Test
    void aBurstArrivesWholeAndNamesItsSender() throws Exception {
        try (Gossip a = start("a");
                Gossip _ = start("b", HostPort.text(a.local().address()))) {
            hasJoined.await();

            var outcomes = IntStream.range(0, 1000)
                    .mapToObj(i -> a.sendReliably("b", Bytes.utf8("entry " + i)))
                    .toList();

            assertThat(outcomes.stream().map(CompletableFuture::join)).containsOnly(Delivery.DELIVERED);
            var missing =
                    IntStream.range(0, 1000).mapToObj(i -> "a: entry " + i).collect(Collectors.toSet());
            while (!missing.isEmpty()) {
                assertThat(missing.remove(received.take())).isTrue();
            }
            a.send("b", Bytes.utf8("packet"));
            assertThat(received.take()).isEqualTo("a: packet");
        }
    }

    @Test
    void aSilentMemberDelaysNoOtherAndFailsItsQueueAfterOneTimeout() {
        var members = new Members();
        var sends = new ReliableSends(members, Duration.ofSeconds(10));
        var outcomes = new ArrayList<Delivery>();
        for (int i = 0; i < 100; i++) {
            sends.send("silent", new byte[1], outcomes::add);
        }
        assertThat(members.calls).hasSize(ReliableSends.MAX_PER_MEMBER);

        sends.send("healthy", new byte[1], outcomes::add);
        members.calls.removeLast().accept(true);
        assertThat(outcomes).containsExactly(Delivery.DELIVERED);

        members.now += TimeUnit.SECONDS.toNanos(10);
        List.copyOf(members.calls).forEach(call -> call.accept(false));
        assertThat(members.calls).as("no further connection").hasSize(ReliableSends.MAX_PER_MEMBER);
        assertThat(outcomes).hasSize(101).filteredOn(Delivery.FAILED::equals).hasSize(100);
    }

    @Test
    void manyRecipientsLeaveConnectionsToTheProtocol() {
        var members = new Members();
        var sends = new ReliableSends(members, Duration.ofSeconds(10));
        var outcomes = new ArrayList<Delivery>();
        for (int i = 0; i < 1000; i++) {
            sends.send("member" + i / 5, new byte[1], outcomes::add);
        }

        while (!members.calls.isEmpty()) {
            assertThat(members.calls).hasSizeLessThanOrEqualTo(ReliableSends.MAX_CONNECTIONS);
            members.calls.removeFirst().accept(true);
        }
        assertThat(outcomes).hasSize(1000).containsOnly(Delivery.DELIVERED);
    }

    @Test
    void aCallThatCannotStartLeavesNoMessageWaiting() {
        var members = new Members();
        var sends = new ReliableSends(members, Duration.ofSeconds(10));
        var outcomes = new ArrayList<Delivery>();
        for (int i = 0; i < 100; i++) {
            sends.send("b", new byte[1], outcomes::add);
        }

        members.isOutOfMemory = true;
        assertThatThrownBy(() -> members.calls.removeFirst().accept(true)).isInstanceOf(OutOfMemoryError.class);

        assertThat(outcomes).hasSize(100 - members.calls.size());
    }

    @Test
    void theQueueHasABudgetInWhichOneLargeMessageStillFits() {
        var budget = PendingSends.ofStreams(8 << 20);
        Bytes large = Bytes.wrap(new byte[2 << 20]);

        assertThat(budget.reserve(large)).isTrue();
        assertThat(budget.reserve(Bytes.EMPTY)).isFalse();
        budget.release(large);
        assertThat(budget.reserve(Bytes.EMPTY)).isTrue();
    }

    /** Knows every member, and leaves each call open. */
    private static final class Members implements ReliableSends.Peers {
        final Deque<Consumer<Boolean>> calls = new ArrayDeque<>();
        long now;
        boolean isOutOfMemory;

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public boolean call(String member, byte[] data, Consumer<Boolean> done) {
            if (isOutOfMemory) {
                throw new OutOfMemoryError("simulated");
            }
            return calls.add(done);
        }
    }
}
