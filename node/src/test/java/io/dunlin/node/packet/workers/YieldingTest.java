package io.dunlin.node.packet.workers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class YieldingTest {
    private long now;
    private long yieldNanos = 10_000;
    private final Yielding yielding = new Yielding(() -> now, () -> now += yieldNanos, 0);

    private int yieldsAfterABatch() {
        yielding.onPackets(now);
        int yields = 0;
        while (yields < 1000 && yielding.tryYield()) {
            yields++;
        }
        return yields;
    }

    @Test
    void aWorkerYieldsAFewTimesAndOnlyWhileWritersAreBusy() {
        assertThat(yieldsAfterABatch()).isZero();
        yielding.onBusyWriter();
        assertThat(yieldsAfterABatch()).isEqualTo(Yielding.MAX_YIELDS);
        assertThat(yieldsAfterABatch()).isEqualTo(Yielding.MAX_YIELDS);
        now += Yielding.BUSY_NANOS;
        assertThat(yieldsAfterABatch()).isZero();
    }

    @Test
    void aComputingThreadOnItsCoreMakesAWorkerSleepForAWhile() {
        yieldNanos = 3_000_000;
        yielding.onBusyWriter();
        assertThat(yieldsAfterABatch()).isOne();
        yielding.onBusyWriter();
        assertThat(yieldsAfterABatch()).isZero();
        now += Yielding.PAUSE_NANOS;
        yielding.onBusyWriter();
        assertThat(yieldsAfterABatch()).isOne();
    }
}
