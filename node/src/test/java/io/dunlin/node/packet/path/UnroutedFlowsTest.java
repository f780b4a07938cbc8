package io.dunlin.node.packet.path;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UnroutedFlowsTest {
    private final UnroutedFlows flows = new UnroutedFlows();

    private boolean isOverdue(int flow, int seconds) {
        return flows.isOverdue(7, flow, TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void theThirdSynIsOverdueButANewFlowWaitsAgain() {
        assertThat(isOverdue(1, 0)).isFalse();
        assertThat(isOverdue(1, 1)).isFalse();
        assertThat(isOverdue(1, 3)).isTrue();
        assertThat(isOverdue(2, 3)).isFalse();
    }

    @Test
    void aFlowThatHasPausedStartsOver() {
        assertThat(isOverdue(1, 0)).isFalse();
        assertThat(isOverdue(1, 5)).isFalse();
        assertThat(isOverdue(1, 8)).isTrue();
    }

    @Test
    void flowsThatShareASlotAreServedInTurn() {
        int other = 1 + (1 << 20);
        for (int second : List.of(0, 1)) {
            assertThat(isOverdue(1, second)).isFalse();
            assertThat(isOverdue(other, second)).isFalse();
        }
        assertThat(isOverdue(1, 3)).isTrue();
        assertThat(isOverdue(other, 7)).isFalse();
        assertThat(isOverdue(other, 11)).isTrue();
    }
}
