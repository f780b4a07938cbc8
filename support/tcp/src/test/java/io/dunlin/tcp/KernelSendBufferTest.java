package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KernelSendBufferTest {
    private final BufferBudget budget = new BufferBudget(1 << 26);
    private final KernelSendBuffer buffer = new KernelSendBuffer(budget);

    @Test
    void isLeftToTheKernelWhileFewConnectionsAreStalled() {
        budget.countStalled(31, 0);
        assertThat(buffer.wrote(1 << 30)).isZero();
    }

    @Test
    void startsSmallAmongManyStalledConnectionsAndGrowsWithUse() {
        budget.countStalled(5000, 0);
        assertThat(buffer.wrote(1000)).as("a short response").isZero();
        assertThat(buffer.wrote(1 << 20)).isEqualTo(1 << 15);
        assertThat(buffer.wrote(1 << 20)).as("no change").isZero();
        assertThat(buffer.wrote(1 << 26)).isEqualTo(1 << 19);

        budget.countStalled(-5000, 0);

        assertThat(buffer.wrote(1)).isEqualTo(1 << 21);
    }
}
