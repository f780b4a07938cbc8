package io.dunlin.common.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Random;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Positive;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(3));

    @Test
    void doublesUpToTheMaximumUntilItIsReset() {
        assertThat(LongStream.generate(() -> backoff.next().toMillis()).limit(5))
                .containsExactly(500L, 1000L, 2000L, 3000L, 3000L);
        backoff.reset();
        assertThat(backoff.next()).hasMillis(500);
    }

    @Test
    void jitterTakesOneNumberFromTheCallersGenerator() {
        var given = new Random(1);
        var same = new Random(1);
        for (long ceiling : new long[] {500, 1000, 2000, 3000, 3000}) {
            assertThat(backoff.nextWithJitter(given)).hasMillis(same.nextLong(ceiling / 2, ceiling));
        }
    }

    @Property
    void aDelayNeverOverflows(
            @ForAll @Positive long first, @ForAll @Positive long max, @ForAll @IntRange(max = 200) int doublings) {
        BigInteger exact = BigInteger.valueOf(first).shiftLeft(doublings).min(BigInteger.valueOf(max));
        assertThat(Backoff.delay(first, max, doublings)).isEqualTo(exact.longValueExact());
    }
}
