package io.dunlin.node.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TickScheduleTest {
    private static final long START = Duration.ofMinutes(1).toNanos();

    private final TickSchedule ticks = new TickSchedule(Duration.ofSeconds(5), 0);

    private Duration untilNextTick(int members, boolean hasWork) {
        ticks.onTick(START);
        Duration elapsed = TickSchedule.POLL;
        while (!ticks.isDue(START + elapsed.toNanos(), members, () -> hasWork)) {
            elapsed = elapsed.plus(TickSchedule.POLL);
        }
        return elapsed;
    }

    @Test
    void pendingWorkWaitsForOnePollInASmallClusterAndNeverMoreThanTwoSeconds() {
        assertThat(untilNextTick(32, true)).isEqualTo(TickSchedule.POLL);
        assertThat(untilNextTick(100, true)).hasMillis(750);
        assertThat(untilNextTick(5000, true)).hasSeconds(2);
    }

    @Test
    void aSteadyClusterTicksLessOftenAsItGrows() {
        assertThat(untilNextTick(32, false)).hasSeconds(2);
        assertThat(untilNextTick(200, false)).hasSeconds(12);
        assertThat(untilNextTick(5000, false)).hasSeconds(16);
    }

    @Test
    void aChangeOfTheNodesIsFollowedByTicksWithoutWork() {
        ticks.onNodesChanged(START);

        assertThat(untilNextTick(3, false)).isEqualTo(TickSchedule.POLL);
        assertThat(untilNextTick(200, false)).hasMillis(1500);
        assertThat(untilNextTick(5000, false)).hasSeconds(2);
    }
}
