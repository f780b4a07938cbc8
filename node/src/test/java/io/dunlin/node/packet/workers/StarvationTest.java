package io.dunlin.node.packet.workers;

import static io.dunlin.node.packet.workers.Starvation.MEMORY_NANOS;
import static io.dunlin.node.packet.workers.Starvation.RUN_NANOS;
import static io.dunlin.node.packet.workers.Starvation.STARVED_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StarvationTest {
    private long now = -5;
    private final Starvation starvation = new Starvation(now);

    private boolean yieldsAfterTurn(long nanos) {
        long began = now;
        now += nanos;
        starvation.onTurn(began, now);
        return starvation.shouldYield(now);
    }

    @Test
    void aWorkerWithAProcessorOfItsOwnNeverYields() {
        assertThat(yieldsAfterTurn(RUN_NANOS)).isFalse();
        assertThat(yieldsAfterTurn(RUN_NANOS)).isFalse();
    }

    @Test
    void aStarvedWorkerYieldsAfterEachRunUntilItHasForgotten() {
        assertThat(yieldsAfterTurn(STARVED_NANOS)).isFalse();
        assertThat(yieldsAfterTurn(RUN_NANOS / 2)).isFalse();
        assertThat(yieldsAfterTurn(RUN_NANOS / 2)).isTrue();
        assertThat(yieldsAfterTurn(RUN_NANOS / 2)).isFalse();

        now += MEMORY_NANOS;
        assertThat(yieldsAfterTurn(RUN_NANOS)).isFalse();
    }
}
