package io.dunlin.common.threads;

import static io.dunlin.common.threads.FailureSeries.IDLE_NANOS;
import static io.dunlin.common.threads.FailureSeries.INCURABLE_NANOS;
import static io.dunlin.common.threads.FailureSeries.QUIET_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FailureSeriesTest {
    private final FailureSeries series = new FailureSeries();
    private final Throwable failure = new IllegalStateException();

    private boolean isFault(long now) {
        return series.fault("loop", false, now).isPresent();
    }

    @Test
    void thePauseDoublesUpToItsLimitAndStartsAgainAfterASuccess() {
        var pauses = new ArrayList<Long>();
        for (int i = 0; i < 7; i++) {
            if (i == 6) {
                series.onSuccess();
            }
            series.add(failure, 0);
            pauses.add(TimeUnit.NANOSECONDS.toMillis(series.pauseNanos()));
        }
        assertThat(pauses).containsExactly(50L, 100L, 200L, 400L, 500L, 500L, 50L);
    }

    @Test
    void rareFailuresAreNoFault() {
        for (int i = 0; i < 3; i++) {
            series.add(failure, i * QUIET_NANOS);
            assertThat(isFault(i * QUIET_NANOS)).isFalse();
            series.onSuccess();
        }
    }

    @Test
    void frequentFailuresAreAFaultEvenIfOtherStepsSucceed() {
        series.add(failure, 0);
        series.onSuccess();
        series.add(failure, 1);
        series.onSuccess();

        assertThat(isFault(QUIET_NANOS)).isTrue();
        assertThat(isFault(QUIET_NANOS + 1)).isFalse();
    }

    @Test
    void aLoopThatWaitsBetweenItsFailuresIsAFaultUntilItHasBeenIdle() {
        series.add(failure, -2 * QUIET_NANOS);
        series.add(failure, 0);

        assertThat(isFault(IDLE_NANOS - 1)).isTrue();
        assertThat(isFault(IDLE_NANOS)).isFalse();
    }

    @Test
    void onlyAnUnbrokenSeriesOfLinkageErrorsIsIncurable() {
        long half = INCURABLE_NANOS / 2;
        var unlinked = new NoClassDefFoundError();
        series.add(failure, 0);
        series.add(unlinked, half);
        series.add(unlinked, 2 * half);
        assertThat(series.isIncurable()).isFalse();
        series.onSuccess();
        series.add(unlinked, 2 * half + 1);
        series.add(unlinked, 3 * half + 1);
        assertThat(series.isIncurable()).isFalse();
        series.add(unlinked, 4 * half + 1);
        assertThat(series.isIncurable()).isTrue();
        series.add(failure, 5 * half);
        assertThat(series.isIncurable()).isFalse();
    }
}
