package io.dunlin.gossip.sockets;

import static io.dunlin.gossip.transport.TestAddresses.literal;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests eviction with eight slots, at most three per address, and a budget of 1,000 bytes. */
class PeerStreamsTest {
    private static final long OVERDUE = TimeUnit.SECONDS.toNanos(PeerStreams.GRACE_SECONDS);

    private final PeerStreams streams = new PeerStreams(8, 3, 1000);
    private final List<FakeStream> closed = new ArrayList<>();

    private final class FakeStream implements PeerStreams.Stream {
        private final InetAddress peer;
        private final long opened;
        private long held;
        private long needed;

        FakeStream(int host, long opened) {
            this.peer = literal("192.0.2." + host);
            this.opened = opened;
        }

        boolean comes() {
            return streams.add(this, opened);
        }

        boolean takes(long bytes, long now) {
            boolean isTaken = streams.reserve(this, bytes, now);
            held += isTaken ? bytes : 0;
            return isTaken;
        }

        @Override
        public InetAddress peer() {
            return peer;
        }

        @Override
        public long openedNanos() {
            return opened;
        }

        @Override
        public long reservedBytes() {
            return held;
        }

        @Override
        public long requiredBytes() {
            return Math.max(held, needed);
        }

        @Override
        public void evict(boolean forMemory) {
            streams.release(held);
            held = 0;
            closed.add(this);
        }

        @Override
        public void close() {
            streams.remove(this);
        }
    }

    private FakeStream visitor(int host, long opened) {
        var visitor = new FakeStream(host, opened);
        assertThat(visitor.comes()).isTrue();
        return visitor;
    }

    @Test
    void addressIsLimitedUnlessItsOldestStreamIsOverdue() {
        FakeStream first = visitor(1, 0);
        visitor(1, 1);
        visitor(1, 2);

        assertThat(new FakeStream(1, OVERDUE - 1).comes()).isFalse();
        assertThat(closed).isEmpty();
        assertThat(new FakeStream(1, OVERDUE).comes()).isTrue();
        assertThat(closed).containsExactly(first);
        assertThat(streams.size()).isEqualTo(3);
    }

    @Test
    void addressWithMostStreamsIsEvictedForANewOne() {
        visitor(3, 0);
        FakeStream flood = visitor(1, 1);
        visitor(1, 2);
        visitor(1, 3);
        visitor(2, 4);
        visitor(2, 5);
        visitor(4, 6);
        visitor(5, 7);

        assertThat(new FakeStream(6, 8).comes()).isTrue();
        assertThat(closed).containsExactly(flood);
    }

    @Test
    void amongEqualsOnlyOverdueStreamsAreEvicted() {
        FakeStream first = visitor(1, 0);
        for (int host = 2; host <= 8; host++) {
            visitor(host, host);
        }

        assertThat(new FakeStream(9, 10).comes()).isFalse();
        assertThat(new FakeStream(9, OVERDUE).comes()).isTrue();
        assertThat(closed).containsExactly(first);
    }

    @Test
    void addressWithMostMemoryIsEvictedForOneThatNeedsLessThanHalf() {
        FakeStream large = visitor(1, 0);
        FakeStream more = visitor(1, 1);
        FakeStream small = visitor(2, 2);
        assertThat(large.takes(400, 3)).isTrue();
        assertThat(more.takes(400, 3)).isTrue();
        assertThat(small.takes(100, 3)).isTrue();

        FakeStream member = visitor(3, 4);
        assertThat(member.takes(350, 5)).isTrue();

        assertThat(closed).containsExactly(large);
        assertThat(streams.bytes()).isEqualTo(850);
    }

    @Test
    void concurrentMembersAreServedInArrivalOrder() {
        for (int host = 1; host <= 5; host++) {
            FakeStream member = visitor(host, host);
            member.needed = 200;
            assertThat(member.takes(190, 6)).isTrue();
        }
        FakeStream late = visitor(6, 6);
        late.needed = 220;

        assertThat(late.takes(100, 7)).isFalse();
        assertThat(closed).isEmpty();
        assertThat(late.takes(100, 1 + OVERDUE))
                .as("it needs more than any of them")
                .isFalse();
        late.needed = 200;
        assertThat(late.takes(100, 1 + OVERDUE)).isTrue();
        assertThat(closed).hasSize(1);
    }

    @Test
    void largestHolderCannotEvictOthers() {
        FakeStream small = visitor(1, 0);
        FakeStream large = visitor(2, 1);
        assertThat(small.takes(300, 2)).isTrue();
        assertThat(large.takes(600, 2)).isTrue();

        assertThat(large.takes(200, 2 * OVERDUE)).isFalse();
        assertThat(closed).isEmpty();
        assertThat(streams.bytes()).isEqualTo(900);
    }

    @Test
    void nothingIsEvictedForAMessageThatCanNeverFit() {
        assertThat(visitor(1, 0).takes(900, 0)).isTrue();

        assertThat(visitor(2, 0).takes(1001, 2 * OVERDUE)).isFalse();
        assertThat(closed).isEmpty();
    }
}
