package io.dunlin.node.background;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.Problem;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LimitTest {
    /** The clock overflows during each test, as {@link System#nanoTime} may. */
    private long now = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(5);

    private final Limits limits = new Limits(() -> now);
    private final Limit limit = limits.of("links", "at most 32");

    private void pass(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void refuse(int times, long afterMillis) {
        for (int i = 0; i < times; i++) {
            pass(afterMillis);
            limit.refused();
        }
    }

    @Test
    void isAProblemFromThirtySecondsOfRefusalsUntilAQuietMinute() {
        limit.refused();
        refuse(29_999, 1);
        assertThat(limits.problems()).isEmpty();
        refuse(1, 1);
        assertThat(limits.problems()).containsExactly(new Problem(Problem.LIMIT, "links", "at most 32"));
        pass(59_999);
        assertThat(limits.problems()).hasSize(1);
        pass(1);
        assertThat(limits.problems()).isEmpty();
    }

    @Test
    void aBurstIsNoProblemAtAnyLaterTime() {
        refuse(20_000, 1);
        for (int second = 0; second < 90; second++) {
            assertThat(limits.problems()).isEmpty();
            pass(1000);
        }
    }

    @Test
    void twoBurstsAroundAPauseAreNoProblem() {
        refuse(5000, 1);
        pass(50_000);
        refuse(5000, 1);
        assertThat(limits.problems()).isEmpty();
    }

    @Test
    void aClientThatRetriesSlowlyIsNoticedAtItsFourthAttempt() {
        refuse(3, 45_000);
        assertThat(limits.problems()).isEmpty();
        refuse(1, 45_000);
        assertThat(limits.problems()).hasSize(1);
    }

    @Test
    void aQuietMinuteForgetsEarlierRefusalsEvenIfNobodyAsked() {
        refuse(40, 1000);
        pass(59_000);
        refuse(30, 1000);
        assertThat(limits.problems()).isEmpty();
    }

    @Test
    void aLimitIsDeclaredOnceAndNamesTheLatestPlace() {
        refuse(40, 1000);
        pass(1000);
        limits.of("links", "another text").refusedAt("port 80");
        assertThat(limits.problems()).extracting(Problem::detail).containsExactly("at most 32 (latest: port 80)");
    }
}
