package io.dunlin.node.nat.probes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests path MTU discovery on a path that silently drops packets above a limit. */
class SizeSearchTest {
    private static final long STEP = Duration.ofSeconds(2).toNanos();

    private final SizeSearch search = new SizeSearch(1500);
    private long now;

    /** Runs one round and returns the number of sizes probed. */
    private int round(int limit, boolean isShortAnswered) {
        now += STEP;
        int asked = search.next(isShortAnswered, now);
        for (int index = 0; asked >>> index != 0; index++) {
            if ((asked >>> index & 1) != 0 && search.size(index) <= limit) {
                search.answered(index);
            }
        }
        return Integer.bitCount(asked);
    }

    private void rounds(int count, int limit) {
        for (int i = 0; i < count; i++) {
            round(limit, true);
        }
    }

    @Test
    void sendsFewProbesIfTheFullMtuPasses() {
        int asked = 0;
        for (int i = 0; i < 30; i++) {
            asked += round(1500, true);
        }
        assertThat(asked).isEqualTo(10);
        assertThat(search.mtu()).isEqualTo(1500);
    }

    @Test
    void findsThePathMtuAfterThreeLosses() {
        rounds(3, 1420);
        assertThat(search.mtu()).isEqualTo(1500);
        rounds(2, 1420);
        assertThat(search.mtu()).isEqualTo(1420);
    }

    @Test
    void triesLargerOnesAgainAfterTenMinutes() {
        rounds(5, 1400);
        assertThat(search.mtu()).isEqualTo(1400);
        rounds(280, 1500);
        assertThat(search.mtu()).isEqualTo(1400);
        rounds(40, 1500);
        assertThat(search.mtu()).isEqualTo(1500);
    }

    @Test
    void followsADecreasingPathMtu() {
        rounds(5, 1400);
        rounds(10, 1280);
        assertThat(search.mtu()).isEqualTo(1280);
    }

    @Test
    void concludesNothingWhereNothingGetsThrough() {
        round(0, false);
        for (int i = 0; i < 20; i++) {
            round(0, false);
        }
        assertThat(search.mtu()).isEqualTo(1500);
    }

    @Test
    void doesNotProbeOnLoopback() {
        assertThat(new SizeSearch(65_535).next(true, 0)).isZero();
        assertThat(new SizeSearch(65_535).mtu()).isZero();
    }
}
