package io.dunlin.common.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairPermitsTest {
    private final FairPermits<String> permits = new FairPermits<>(1024);

    private long takeAll(String network) {
        return IntStream.range(0, 1024)
                        .filter(_ -> permits.tryAcquire(network, 8))
                        .count()
                * 8;
    }

    @Test
    void aNetworkThatTakesAllItCanLeavesPermitsForAnother() {
        assertThat(takeAll("greedy")).isEqualTo(896);
        assertThat(takeAll("quiet")).isEqualTo(64);

        permits.release("greedy", 896);
        permits.release("quiet", 60);
        permits.release("quiet", 4);
        assertThat(takeAll("quiet")).isEqualTo(896);
    }
}
