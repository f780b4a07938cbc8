package io.dunlin.common.pacing;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class TokenBucketTest {
    @Property(tries = 200)
    void equalsABucketThatIsRefilledEveryMillisecond(
            @ForAll @IntRange(min = 1, max = 2000) int rate,
            @ForAll @IntRange(min = 1, max = 20) int burst,
            @ForAll long origin) {
        var inMillis = new TokenBucket(rate, burst, MILLISECONDS);
        var inNanos = new TokenBucket(rate, burst, NANOSECONDS);
        var random = new Random(origin);
        long thousandths = burst * 1000L;
        for (long now = 0; now < 2000; now++) {
            while (random.nextInt(3) == 0) {
                int tokens = random.nextInt(1, 4);
                boolean expected = thousandths >= tokens * 1000L;
                thousandths -= expected ? tokens * 1000L : 0;
                assertThat(inMillis.take(tokens, origin + now)).isEqualTo(expected);
                assertThat(inNanos.take(tokens, origin + now * 1_000_000)).isEqualTo(expected);
            }
            thousandths = Math.min(burst * 1000L, thousandths + rate);
        }
    }

    @Test
    void aLongPauseYieldsOneBurst() {
        var bucket = new TokenBucket(50_000, 10, NANOSECONDS);
        for (int day = 0; day < 300; day += 3) {
            assertThat(bucket.take(10, DAYS.toNanos(day))).isTrue();
            assertThat(bucket.take(DAYS.toNanos(day))).isFalse();
        }
    }

    @Test
    void anEarlierTimeNeitherAddsNorRemovesTokens() {
        var bucket = new TokenBucket(1, 2, MILLISECONDS);
        assertThat(bucket.take(5000)).isTrue();
        assertThat(bucket.take(0)).isTrue();
        assertThat(bucket.take(5999)).isFalse();
        assertThat(bucket.take(6000)).isTrue();
    }
}
