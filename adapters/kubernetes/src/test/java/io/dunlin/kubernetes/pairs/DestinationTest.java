package io.dunlin.kubernetes.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.kubernetes.pairs.Answer.Obstacle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DestinationTest {
    private final List<Boolean> attempts = new ArrayList<>();
    private final Destination destination = new Destination("pod", 0, attempts::add, (_, _, _) -> {});

    private long now;

    private Answer ask() {
        return destination.ask("pod", 80, now, now);
    }

    private void pass(Duration time) {
        now += time.toNanos() + 1;
    }

    private void fail(Obstacle obstacle) {
        destination.onFailure(obstacle, "it is so", now);
    }

    @Test
    void connectionsShareOneAttemptWhichBecomesOverdue() {
        assertThat(ask()).isEqualTo(new Answer.Waiting(false));
        pass(Destination.PROMPTLY);

        assertThat(ask()).isEqualTo(new Answer.Waiting(true));
        assertThat(attempts).containsExactly(true);
    }

    @Test
    void aBlockedPortDelaysOnlyTheFirstConnectionWhileItIsDialedInTheBackground() {
        var _ = ask();
        fail(Obstacle.TCP_BLOCKED);
        assertThat(ask()).isEqualTo(new Answer.Unserved(Obstacle.TCP_BLOCKED, "it is so", true));

        for (int i = 0; i < 30; i++) {
            pass(Destination.RETRY);
            assertThat(destination.tick(now, () -> false)).isTrue();
            fail(Obstacle.TCP_BLOCKED);
        }

        assertThat(ask()).isEqualTo(new Answer.Unserved(Obstacle.TCP_BLOCKED, "it is so", false));
        assertThat(attempts).hasSize(31).containsOnlyOnce(true);
    }

    @Test
    void anAttemptThatEndsWithoutAResultDecidesNothingAndIsRepeated() {
        var _ = ask();
        destination.endAttempt(now);

        assertThat(ask()).isInstanceOf(Answer.Waiting.class);
        assertThat(attempts).containsExactly(true, true);
    }

    @Test
    void aFailureThatHasNotBeenRenewedExpires() {
        var _ = ask();
        fail(Obstacle.TCP_BLOCKED);
        pass(Destination.FAILURE_LIFETIME);

        assertThat(ask()).isInstanceOf(Answer.Waiting.class);
        assertThat(ask()).isInstanceOf(Answer.Waiting.class);
        assertThat(attempts).containsExactly(true, true);
    }

    @Test
    void aRefusalDecidesOnlyTheConnectionsThatBeganBeforeItsAttempt() {
        for (int i = 0; i < 3; i++) {
            assertThat(ask()).isEqualTo(new Answer.Waiting(false));
            fail(Obstacle.NO_AGENT);
            assertThat(ask()).isInstanceOf(Answer.Unserved.class);
            pass(Destination.SLOWNESS);
        }
    }

    @Test
    void silenceIsAnAnswerOnlyAfterAMinuteOfIt() {
        var _ = ask();
        fail(Obstacle.NO_AGENT);
        pass(Destination.SLOWNESS);
        var _ = ask();
        fail(Obstacle.SILENT);
        assertThat(ask()).isEqualTo(new Answer.Waiting(true));

        pass(Destination.SLOWNESS);
        fail(Obstacle.SILENT);

        assertThat(ask()).isInstanceOf(Answer.Unserved.class);
        assertThat(destination.ask("its successor", 80, now, now)).isInstanceOf(Answer.Waiting.class);
    }
}
