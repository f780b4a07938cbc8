package io.dunlin.node.packet.workers;

import static io.dunlin.node.packet.workers.Starvation.MEMORY_NANOS;
import static io.dunlin.node.packet.workers.Starvation.RUN_NANOS;
import static io.dunlin.node.packet.workers.Starvation.STARVED_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StarvationTest {
    private long now = -5;
    private final Starvation starvation = new Starvation(now);

    private boolean yieldsAfterTurn(int vni, long nanos) {
        long began = now;
        now += nanos;
        starvation.onTurn(vni, began, now);
        return starvation.shouldYield(now);
    }

    @Test
    void aWorkerWithAProcessorOfItsOwnNeverYields() {
        assertThat(yieldsAfterTurn(1, RUN_NANOS)).isFalse();
        assertThat(yieldsAfterTurn(2, RUN_NANOS)).isFalse();
    }

    @Test
    void oneActiveNetworkKeepsAllOfAStarvedWorkersTime() {
        assertThat(yieldsAfterTurn(1, STARVED_NANOS)).isFalse();
        assertThat(yieldsAfterTurn(1, RUN_NANOS)).isFalse();
    }

    @Test
    void aStarvedWorkerYieldsAfterEachRunWhileTwoNetworksAreActive() {
        assertThat(yieldsAfterTurn(1, STARVED_NANOS)).isFalse();
        assertThat(yieldsAfterTurn(2, RUN_NANOS / 2)).isFalse();
        assertThat(yieldsAfterTurn(1, RUN_NANOS / 2)).isTrue();
        assertThat(yieldsAfterTurn(1, RUN_NANOS / 2)).isFalse();

        assertThat(yieldsAfterTurn(1, MEMORY_NANOS)).isFalse();
        assertThat(yieldsAfterTurn(1, RUN_NANOS)).as("once the other is idle").isFalse();
    }
}
