package io.dunlin.node.packet.path;

import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Frames;
import io.dunlin.vxlan.wire.internal.VxlanHeader;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the size and age limits of held packets. */
class HeldPacketsTest {
    /** What one network may hold. */
    private static final int PACKETS_PER_PEER = HeldPackets.MAX_PACKETS_PER_PEER / 8 * 7;

    private final HeldPacketsFixture holding = new HeldPacketsFixture();

    @AfterEach
    void close() {
        holding.close();
    }

    @Test
    void eachPeerHasItsShareAndNoMore() {
        for (int i = 0; i < PACKETS_PER_PEER; i++) {
            assertThat(holding.hold(1, payload(100), 0)).isTrue();
        }
        assertThat(holding.hold(1, payload(100), 0)).as("one too many").isFalse();
        assertThat(holding.hold(2, payload(100), 0)).as("of another").isTrue();
        assertThat(holding.take(1)).hasSize(PACKETS_PER_PEER);
        assertThat(holding.hold(1, payload(100), 0)).as("there is room again").isTrue();
    }

    @Test
    void aPeersBytesAreBoundedToo() {
        int large = HeldPackets.MAX_BYTES_PER_PEER / 8 * 7 / HeldPacketsFixture.LARGEST;
        for (int i = 0; i < large; i++) {
            assertThat(holding.hold(1, payload(HeldPacketsFixture.LARGEST), 0)).isTrue();
        }
        assertThat(holding.hold(1, payload(HeldPacketsFixture.LARGEST), 0)).isFalse();
        assertThat(holding.take(1)).hasSize(large);
    }

    @Test
    void allPeersTogetherAreBounded() {
        int taken = 0;
        for (int peer = 1; peer < 20; peer++) {
            for (int i = 0; i < PACKETS_PER_PEER; i++) {
                taken += holding.hold(peer, payload(64), 0) ? 1 : 0;
            }
        }
        assertThat(taken).isEqualTo(HeldPackets.MAX_PACKETS / 8 * 7);
    }

    @ParameterizedTest
    @CsvSource({"1, 64", "1, 4096", "20, 64", "20, 4096"})
    void aNetworkThatFloodsLeavesRoomForAnother(int peers, int bytes) {
        for (int i = 0; i < 2 * HeldPackets.MAX_PACKETS; i++) {
            holding.hold(1 + i % peers, Frames.vxlan(8, payload(bytes - VxlanHeader.LENGTH)), 0);
        }
        byte[] quiet = Frames.vxlan(7, payload(1400));

        assertThat(holding.hold(1, quiet, 0)).isTrue();
        assertThat(holding.take(1)).last().isEqualTo(quiet);
    }

    @Test
    void theOldestPacketExpiresFirst() {
        holding.hold(1, payload(10), 5);
        holding.hold(2, payload(20), 7);
        assertThat(holding.held.dueNanos()).isEqualTo(5 + HeldPackets.MAX_AGE_NANOS);
        assertThat(holding.held.expire(4 + HeldPackets.MAX_AGE_NANOS)).isZero();
        assertThat(holding.held.expire(5 + HeldPackets.MAX_AGE_NANOS)).isOne();
        assertThat(holding.take(1, 2)).containsExactly(payload(20));
        assertThat(holding.held.isEmpty()).isTrue();
    }

    @Test
    void aReleasedPacketDoesNotAlsoExpire() {
        holding.hold(1, payload(10), 0);
        holding.hold(2, payload(20), 0);
        holding.hold(1, payload(30), 0);
        assertThat(holding.take(2)).containsExactly(payload(20));
        assertThat(holding.held.expire(HeldPackets.MAX_AGE_NANOS)).isEqualTo(2);
        assertThat(holding.held.isEmpty()).isTrue();
    }

    @Test
    void aPeerIsReportedWhenPacketsBeginToWaitForIt() {
        var reports = new AtomicInteger();
        holding.held.reportTo((_, _) -> reports.incrementAndGet());
        holding.hold(1, payload(10), 0);
        holding.hold(2, payload(10), 0);
        holding.hold(2, payload(10), 0);
        assertThat(reports).hasValue(2);

        assertThat(holding.take(2)).hasSize(2);
        holding.hold(2, payload(10), 0);
        assertThat(reports).hasValue(3);
    }
}
