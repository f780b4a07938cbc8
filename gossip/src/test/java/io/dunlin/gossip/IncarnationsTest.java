package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class IncarnationsTest {
    private static final long NOW = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    private static final long CLOCK = 189_388_800; // six years, one of them a leap year, in seconds

    @Test
    void beginWithTheSecondsSince2020() {
        assertThat(Incarnations.initial(NOW)).isEqualTo(CLOCK);
        assertThat(Incarnations.initial(NOW + 1000)).isEqualTo(CLOCK + 1);
    }

    @Test
    void areNeverZeroNorMoreThan32Bits() {
        assertThat(Incarnations.initial(0)).isEqualTo(1);
        assertThat(Incarnations.initial(Long.MAX_VALUE)).isEqualTo(0xFFFF_FFFFL);
        assertThat(Incarnations.next(0xFFFF_FFFFL)).isEqualTo(0xFFFF_FFFFL);
    }

    @Test
    void incarnationFarAheadOfTheClockIsRejected() {
        long limit = CLOCK + Incarnations.MAX_CLOCK_LEAD;
        assertThat(Incarnations.plausibleAlive(limit, 5, NOW)).isTrue();
        assertThat(Incarnations.plausibleAlive(limit + 1, 5, NOW)).isFalse();
        assertThat(Incarnations.plausibleAccusation(limit, 5, NOW)).isTrue();
        assertThat(Incarnations.plausibleAccusation(limit + 1, 5, NOW)).isFalse();
    }

    @Test
    void everyAcceptedAccusationCanBeRefuted() {
        for (long known : new long[] {1, CLOCK, CLOCK + Incarnations.MAX_CLOCK_LEAD, 0xFFFF_0000L}) {
            for (long accused : new long[] {known, CLOCK + Incarnations.MAX_CLOCK_LEAD}) {
                assertThat(Incarnations.plausibleAccusation(accused, known, NOW))
                        .isTrue();
                long answer = Incarnations.next(Math.max(accused, known));
                assertThat(Incarnations.plausibleAlive(answer, Math.max(accused, known), NOW))
                        .as("%d accused with %d", known, accused)
                        .isTrue();
            }
        }
    }

    @Test
    void memberBeyondTheLimitCanStillBeAccused() {
        long known = CLOCK + Incarnations.MAX_CLOCK_LEAD + 3;
        assertThat(Incarnations.plausibleAccusation(known, known, NOW)).isTrue();
        assertThat(Incarnations.plausibleAccusation(known + 1, known, NOW)).isFalse();
    }

    @Test
    void clockAt1970AcceptsCurrentIncarnations() {
        assertThat(Incarnations.plausibleAlive(CLOCK, 0, 0)).isTrue();
        assertThat(Incarnations.plausibleAccusation(CLOCK, 0, 0)).isTrue();
    }

    @Test
    void anotherClockMayBe34YearsAheadOfOursOrOf2020() {
        assertThat(Instant.ofEpochMilli(Incarnations.latestPlausibleMillis(NOW)))
                .isBetween("2060-01-01T00:00:00Z", "2060-02-01T00:00:00Z");
        assertThat(Instant.ofEpochMilli(Incarnations.latestPlausibleMillis(0)))
                .isBetween("2054-01-01T00:00:00Z", "2054-02-01T00:00:00Z");
    }
}
