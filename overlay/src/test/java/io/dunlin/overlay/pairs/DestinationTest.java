package io.dunlin.overlay.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.overlay.pairs.Answer.Obstacle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DestinationTest {
    private final List<Boolean> attempts = new ArrayList<>();
    private final Destination destination = new Destination("pod", 0, attempts::add);

    private boolean waits(String workload, Duration at) {
        return destination.prepare(workload, 80, at.toNanos()).isPresent();
    }

    @Test
    void connectionsShareOneAttempt() {
        assertThat(waits("pod", Duration.ZERO)).isTrue();
        assertThat(waits("pod", Duration.ZERO)).isTrue();

        assertThat(attempts).containsExactly(true);
    }

    @Test
    void aBlockedPortDelaysOnlyTheFirstConnection() {
        assertThat(waits("pod", Duration.ZERO)).isTrue();
        destination.onFailure(Obstacle.TCP_BLOCKED, "blocked", 0);

        assertThat(waits("pod", Duration.ZERO)).isFalse();
        assertThat(attempts).containsExactly(true);
        assertThat(waits("pod", Destination.RETRY)).isFalse();
        assertThat(attempts).containsExactly(true, false);
        assertThat(destination.answer(80, 0)).isEqualTo(new Answer.Unserved(Obstacle.TCP_BLOCKED, "blocked", true));
        assertThat(destination.answer(80, Destination.STARTING.toNanos()))
                .isEqualTo(new Answer.Unserved(Obstacle.TCP_BLOCKED, "blocked", false));
    }

    @Test
    void aPodWithoutAnAgentIsAskedAgainOnlyInItsFirstMinute() {
        for (Duration at : List.of(Duration.ZERO, Destination.STARTING.minusSeconds(1))) {
            assertThat(waits("pod", at)).isTrue();
            destination.onFailure(Obstacle.NO_AGENT, "refused", at.toNanos());
        }

        assertThat(waits("pod", Destination.STARTING)).isFalse();
        assertThat(waits("its successor", Destination.STARTING)).isTrue();
    }
}
