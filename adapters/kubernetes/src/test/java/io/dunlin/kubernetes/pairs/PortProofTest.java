package io.dunlin.kubernetes.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.kubernetes.pairs.Answer.Obstacle;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PortProofTest {
    private static final long ATTEMPT = Duration.ofSeconds(20).toNanos();

    private final PortProof proof = new PortProof(_ -> {});
    private long now;

    private Optional<Answer> ask() {
        return proof.ask(now, now);
    }

    @Test
    void aPeerThatDecidesOnNoProofForAMinuteIsSilentUntilItDoes() {
        while (now < Destination.SLOWNESS.toNanos()) {
            assertThat(ask()).containsInstanceOf(Answer.Waiting.class);
            now += ATTEMPT;
            proof.onSilence();
        }

        assertThat(ask()).contains(new Answer.Unserved(Obstacle.SILENT, "it has not answered about its port", false));

        proof.onSuccess();
        assertThat(ask()).isEmpty();
        now += PortProof.LIFETIME.toNanos();
        assertThat(ask()).containsInstanceOf(Answer.Waiting.class);
    }
}
