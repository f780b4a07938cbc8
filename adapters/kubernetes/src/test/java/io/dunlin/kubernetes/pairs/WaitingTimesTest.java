package io.dunlin.kubernetes.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class WaitingTimesTest {
    private static final Answer WAITING = new Answer.Waiting(true);
    private static final Answer LASTING = new Answer.Waiting(true, true);

    private final WaitingTimes times = new WaitingTimes();
    private long now;

    private Answer waitFor(int port, Duration time) {
        now += time.toNanos();
        return times.track(port, WAITING, now);
    }

    @Test
    void aMinuteWithoutAnAnswerLastsUntilThatPortAnswers() {
        var served = new Answer.Served("uid", false);
        for (int second = 0; second < 60; second++) {
            assertThat(waitFor(80, Duration.ofSeconds(1))).isEqualTo(WAITING);
            assertThat(times.track(81, served, now)).isEqualTo(served);
        }
        assertThat(waitFor(80, Duration.ofSeconds(1))).isEqualTo(LASTING);

        var _ = times.track(80, served, now);

        assertThat(waitFor(80, Duration.ofSeconds(1))).isEqualTo(WAITING);
    }

    @Test
    void aPauseOfTheCallerIsNotThePeersFault() {
        var _ = waitFor(80, Duration.ZERO);

        assertThat(waitFor(80, Duration.ofHours(1))).isEqualTo(WAITING);
    }
}
