package io.dunlin.overlay.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private final List<String> lines = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private long nanos;
    private final Progress progress =
            Progress.limited(Optional.empty(), new Plain(), () -> nanos, lines::add, warnings::add);

    private static final class Plain implements Wording {
        @Override
        public String option(String name) {
            return name;
        }

        @Override
        public String option(String name, String value) {
            return name + "=" + value;
        }
    }

    @Test
    void aSlowPeerDoesNotExtendTheUsersLimit() {
        var given = Progress.limited(
                Optional.of(Duration.ofSeconds(60)), new Plain(), () -> nanos, lines::add, warnings::add);
        given.blockedBySlowPeer("paused");
        nanos += Duration.ofSeconds(60).toNanos();
        assertThatIOException().isThrownBy(given::check);
    }

    @Test
    void aRefusalIsAWarningUntilTheUsersLimitAndThenTheError() throws IOException {
        var given = Progress.limited(
                Optional.of(Duration.ofMinutes(2)), new Plain(), () -> nanos, lines::add, warnings::add);
        for (int second = 0; second < 120; second++) {
            given.refusedBy(new JoinRefusedException("the key differs"));
            given.check();
            nanos += Duration.ofSeconds(1).toNanos();
        }

        assertThat(warnings).containsExactly("waiting up to 120 s: the key differs");
        assertThat(lines).isEmpty();
        assertThatIOException()
                .isThrownBy(given::check)
                .isInstanceOf(JoinRefusedException.class)
                .withMessageStartingWith("the key differs (gave up after 120 s");
    }

    @Test
    void aRefusalIsFinalUnlessTheUserHasSetALimit() {
        var refusal = new JoinRefusedException("the key differs");
        var unlimited = Progress.unlimited(new Plain(), () -> nanos, lines::add);

        assertThatIOException().isThrownBy(() -> progress.refusedBy(refusal)).isSameAs(refusal);
        assertThatIOException().isThrownBy(() -> unlimited.refusedBy(refusal)).isSameAs(refusal);
    }

    @Test
    void aSlowPeerGetsFiveMinutes() throws IOException {
        progress.blockedBySlowPeer("paused");
        checkAt(299);
        progress.blockedBySlowPeer("paused");
        assertThat(lines).containsExactly("waiting up to 300 s: paused");
        assertThatIOException().isThrownBy(() -> checkAt(300));
    }

    @Test
    void theTimeLostToASlowPeerDoesNotCountAgainstOtherObstacles() throws IOException {
        progress.blockedBySlowPeer("paused");
        checkAt(60);
        progress.blockedBy("no address");
        checkAt(89);
        assertThatIOException().isThrownBy(() -> checkAt(90));
    }

    @Test
    void aLastingObstacleIsReportedOnceAndThenFatal() throws IOException {
        progress.blockedBy("no answer");
        checkAt(1);
        assertThat(lines).isEmpty();
        checkAt(3);
        checkAt(29);

        assertThat(lines).containsExactly("waiting up to 30 s: no answer");
        assertThatIOException().isThrownBy(() -> checkAt(30)).withMessageStartingWith("no answer (gave up after 30 s");
    }

    @Test
    void aSlowStartThatAdvancesDoesNotFail() throws IOException {
        progress.blockedBy("no answer");
        progress.advance();
        checkAt(40);
        progress.blockedBy("no address");
        checkAt(41);

        assertThat(lines).isEmpty();
    }

    @Test
    void withoutALimitAnObstacleIsOnlyReported() throws IOException {
        var unlimited = Progress.unlimited(new Plain(), () -> nanos, lines::add);
        unlimited.blockedBy("no answer");
        nanos = TimeUnit.DAYS.toNanos(1);
        unlimited.check();

        assertThat(lines).containsExactly("no answer");
    }

    private void checkAt(int seconds) throws IOException {
        nanos = TimeUnit.SECONDS.toNanos(seconds);
        progress.check();
    }
}
