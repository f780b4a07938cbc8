package io.dunlin.node.packet.workers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BusyPollingTest {
    private final BusyPolling polling = new BusyPolling();
    private final Object[] sides = {new Object(), new Object()};
    private long now;
    private int turn;

    private void talk(int times, int sources, int packets, long gapNanos) {
        for (int i = 0; i < times; i++) {
            now += gapNanos;
            polling.onPackets(sides[turn++ % sources], packets, now);
        }
    }

    private int packetsUntilItPolls() {
        int packets = 0;
        for (; !polling.shouldPoll() && packets < 10_000; packets++) {
            talk(1, 2, 1, 1000);
        }
        return packets;
    }

    /** Polls until the worker would sleep. The next packet arrives {@code gapNanos} after the previous one. */
    private void pollUntilTimeout(long gapNanos) {
        polling.onIdle(now + BusyPolling.POLL_WINDOW_NANOS);
        assertThat(polling.shouldPoll()).isTrue();
        polling.onIdle(now + BusyPolling.POLL_WINDOW_NANOS + 1);
        assertThat(polling.shouldPoll()).isFalse();
        talk(1, 2, 1, gapNanos);
    }

    private void fallSilent() {
        pollUntilTimeout(BusyPolling.MAX_LATE_NANOS + 1);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1000", "2, 44, 1000", "2, 1, 1000000"})
    void floodsBulkAndRarePacketsNeverPoll(int sources, int packets, long gapNanos) {
        talk(1000, sources, packets, gapNanos);
        assertThat(polling.shouldPoll()).isFalse();
    }

    /** Returns the share of packets for which the worker polls, when the gap depends on whether it does. */
    private double pollingShare(int packets, long sleepingGap, long pollingGap) {
        int polled = 0;
        for (int i = 0; i < packets; i++) {
            polled += polling.shouldPoll() ? 1 : 0;
            talk(1, 2, 1, polling.shouldPoll() ? pollingGap : sleepingGap);
        }
        return (double) polled / packets;
    }

    @Test
    void aClientThatKeepsItsOwnPaceIsRarelyPolledFor() {
        assertThat(pollingShare(100_000, 150_000, 150_000)).isLessThan(0.06);
    }

    @Test
    void aClientThatPollingSpeedsUpIsAlwaysPolledFor() {
        assertThat(pollingShare(100_000, 60_000, 54_000)).isGreaterThan(0.999);
    }

    @Test
    void pollingResumesWhenAPacedClientStopsPausing() {
        var _ = pollingShare(100_000, 150_000, 150_000);
        var _ = pollingShare(PollingBenefit.MAX_SUSPENSION, 60_000, 30_000);
        assertThat(pollingShare(100_000, 60_000, 30_000)).isOne();
    }

    @Test
    void bulkTrafficStopsPollingImmediately() {
        packetsUntilItPolls();
        talk(1, 2, 44, 1000);
        assertThat(polling.shouldPoll()).isFalse();
    }

    @Test
    void aPeerThatStillSleepsIsPromptEnough() {
        talk(BusyPolling.START_THRESHOLD, 2, 1, 300_000);
        assertThat(polling.shouldPoll()).isTrue();
    }

    @Test
    void failedPollingBacksOffUntilItSucceeds() {
        for (int expected : new int[] {16, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096, 4096}) {
            assertThat(packetsUntilItPolls()).isEqualTo(expected);
            fallSilent();
        }
        talk(4096 + BusyPolling.RESET_THRESHOLD, 2, 1, 1000);
        fallSilent();
        assertThat(packetsUntilItPolls()).isEqualTo(16);
    }

    @Test
    void latePacketsStopPollingOnlyWhenTheBudgetIsExhausted() {
        packetsUntilItPolls();
        for (int i = 0; i < 20; i++) {
            pollUntilTimeout(BusyPolling.MAX_LATE_NANOS / 20);
            talk(BusyPolling.RESET_THRESHOLD - 1, 2, 1, 1000);
        }
        pollUntilTimeout(BusyPolling.MAX_LATE_NANOS / 20);
        assertThat(polling.shouldPoll()).isFalse();
    }

    @Test
    void successRenewsTheBudget() {
        packetsUntilItPolls();
        for (int i = 0; i < 10; i++) {
            pollUntilTimeout(BusyPolling.MAX_LATE_NANOS);
            assertThat(polling.shouldPoll()).isTrue();
            talk(BusyPolling.RESET_THRESHOLD, 2, 1, 1000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPreemptedPollStartsALongPause(boolean hasFound) {
        packetsUntilItPolls();
        now += BusyPolling.PREEMPTION_NANOS + 1;
        if (!hasFound) {
            polling.onIdle(now);
        }
        talk(1, 2, 1, 0);
        assertThat(packetsUntilItPolls()).isEqualTo(1024);
    }

    @Test
    void aPauseEndsThoughSomeOfItsPacketsAreLate() {
        packetsUntilItPolls();
        talk(1, 2, 1, BusyPolling.PREEMPTION_NANOS + 1);
        for (int i = 0; i < 20; i++) {
            talk(50, 2, 1, 1000);
            talk(1, 2, 1, BusyPolling.POLL_WINDOW_NANOS + 1);
        }
        assertThat(packetsUntilItPolls()).isEqualTo(24);
    }

    @Test
    void pollingStopsEvenIfTheClockDoesNotAdvance() {
        assertThat(packetsUntilItPolls()).isEqualTo(BusyPolling.START_THRESHOLD);
        for (int i = 0; i < BusyPolling.MAX_POLLS; i++) {
            polling.onIdle(now);
        }
        assertThat(polling.shouldPoll()).isFalse();
    }
}
