package io.dunlin.node.packet.routes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RelayBudgetTest {
    private static final long SECOND = 1_000_000_000;

    private final RelayBudget budget = new RelayBudget();

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 40})
    void admitsPairsLikeAMapOfTheirLastUse(int maxPairs) {
        budget.setLimits(new RelayLimits(maxPairs, RelayLimits.UNLIMITED_RATE));
        var random = new Random(maxPairs);
        var lastUse = new HashMap<List<Long>, Long>();
        for (int step = 0; step < 20_000; step++) {
            long now = (step - 10_000) * SECOND / 10;
            long one = random.nextLong(16);
            long other = random.nextLong(16);
            boolean claims = random.nextInt(4) > 0;
            List<Long> pair = List.of(Math.min(one, other), Math.max(one, other));
            lastUse.values().removeIf(used -> now - used >= RelayBudget.IDLE_NANOS);
            boolean expected = lastUse.containsKey(pair) || lastUse.size() < maxPairs;
            assertThat(budget.admits(one, other, claims, now))
                    .as("step %d", step)
                    .isEqualTo(expected);
            if (expected && claims) {
                lastUse.put(pair, now);
            }
            assertThat(budget.activePairs(now)).isEqualTo(lastUse.size());
        }
    }

    @Test
    void theRateHoldsWhenWorkersDisagreeAboutTheTime() {
        budget.setLimits(new RelayLimits(1, 10_000_000));
        long taken = 0;
        for (long now = 0; now <= 10 * SECOND; now += SECOND / 1000) {
            taken += budget.take(65_000, now) + budget.take(65_000, now - SECOND / 200);
        }
        assertThat(taken).as("ten seconds and one burst").isBetween(100_999_000L, 101_000_000L);
    }
}
