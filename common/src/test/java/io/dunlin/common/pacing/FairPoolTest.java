package io.dunlin.common.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FairPoolTest {
    private final FairPool pool = new FairPool(16_000);

    private static long fill(FairPool.Share share) {
        boolean hasTaken = true;
        while (hasTaken) {
            hasTaken = share.tryTake(1);
        }
        return share.held();
    }

    @Test
    void oneNetworkGetsSevenEighthsAndEachFurtherOneHalfOfTheRest() {
        assertThat(Stream.generate(pool::newShare).limit(5).map(FairPoolTest::fill))
                .containsExactly(14_000L, 1000L, 500L, 250L, 125L);
        assertThat(pool.used()).isEqualTo(15_875);
    }

    @Test
    void busyNetworksConvergeOnEqualSharesAsTheyReleaseAndTake() {
        List<FairPool.Share> shares = Stream.generate(pool::newShare).limit(3).toList();
        for (int round = 0; round < 500; round++) {
            for (FairPool.Share share : shares) {
                share.release(share.held() / 10);
                var _ = fill(share);
            }
        }

        assertThat(shares).allSatisfy(share -> assertThat(share.held()).isBetween(4700L, 5000L));
    }

    @Test
    void theSmallestPoolCanBeUsedAndNoPoolIsExceeded() {
        assertThat(FairPool.limit(1, 0)).isEqualTo(1);
        assertThat(FairPool.limit(10, 10)).isZero();
        assertThat(FairPool.limit(10, 11)).isZero();
    }
}
