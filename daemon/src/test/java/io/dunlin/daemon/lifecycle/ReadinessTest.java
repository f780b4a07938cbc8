package io.dunlin.daemon.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ReadinessTest {
    private final List<String> lines = new ArrayList<>();
    private long now = 7;

    private Duration await(Supplier<List<String>> waitsFor) throws InterruptedException {
        long begin = now;
        new Readiness(waitsFor, () -> now, time -> now += time.toNanos()).await("node h1", lines::add);
        return Duration.ofNanos(now - begin);
    }

    private boolean isPast(Duration time) {
        return now - 7 >= time.toNanos();
    }

    @Test
    void doesNotWaitIfNothingIsPending() throws InterruptedException {
        assertThat(await(List::of)).isZero();
        assertThat(lines).isEmpty();
    }

    @Test
    void onlyALongWaitIsLoggedAndOnlyOnce() throws InterruptedException {
        await(() -> isPast(Duration.ofSeconds(1)) ? List.of() : List.of("news"));
        assertThat(lines).isEmpty();
        now = 7;
        await(() -> isPast(Duration.ofSeconds(9))
                ? List.of()
                : isPast(Duration.ofSeconds(5)) ? List.of("keys") : List.of("news", "keys"));
        assertThat(lines).containsExactly("node h1 is waiting for news and keys", "node h1 is waiting for keys");
    }

    @Test
    void aPeerThatNeverAnswersDoesNotKeepTheNodeFromBeingReady() throws InterruptedException {
        assertThat(await(() -> List.of("keys with h2"))).isBetween(Duration.ofSeconds(15), Duration.ofSeconds(25));
        assertThat(lines)
                .containsExactly("node h1 is waiting for keys with h2", "node h1 continues without keys with h2");
    }
}
