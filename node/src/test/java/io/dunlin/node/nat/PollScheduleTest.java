package io.dunlin.node.nat;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PollScheduleTest {
    @Test
    void aNodeThatNeedsPathsPollsQuicklyAtAnySize() {
        assertThat(PollSchedule.interval(2, true, false)).isEqualTo(PollSchedule.ACTIVE);
        assertThat(PollSchedule.interval(1000, true, true)).isEqualTo(PollSchedule.ACTIVE);
    }

    @Test
    void onlyASmallClusterKeepsPollingQuicklyWhenAllPathsAreDirectAgain() {
        assertThat(PollSchedule.interval(32, false, true)).isEqualTo(PollSchedule.ACTIVE);
        assertThat(PollSchedule.interval(33, false, true)).hasSeconds(5);
    }

    @Test
    void theIdleIntervalGrowsWithThePeersUpToHalfAMinute() {
        assertThat(PollSchedule.interval(0, false, false)).hasSeconds(5);
        assertThat(PollSchedule.interval(100, false, false)).hasSeconds(15);
        assertThat(PollSchedule.interval(1000, false, false)).hasSeconds(30);
    }

    @Test
    void changesAreCombinedOnlyInALargeClusterThatNeedsNoPaths() {
        assertThat(PollSchedule.spacing(PollSchedule.interval(200, false, true)))
                .hasSeconds(5);
        assertThat(PollSchedule.spacing(PollSchedule.interval(200, true, true))).isZero();
        assertThat(PollSchedule.spacing(PollSchedule.interval(32, false, false)))
                .isZero();
    }
}
