package io.dunlin.node.packet.transit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FrameLimitTest {
    private static final long START = -5_000_000_000L;

    private final FrameLimit limit = new FrameLimit(256, 1000, 8);

    private long allowed(long source, int bytes, long nowNanos) {
        return IntStream.range(0, 20)
                .filter(_ -> limit.allows(source, bytes, nowNanos))
                .count();
    }

    @Test
    void eachSourceHasItsOwnBurstAndRate() {
        assertThat(allowed(1, 100, START)).isEqualTo(8);
        assertThat(allowed(2, 100, START)).isEqualTo(8);
        assertThat(allowed(1, 100, START + 3_000_000)).isEqualTo(3);
    }

    @Test
    void aLongFrameCostsSeveralTokens() {
        assertThat(allowed(1, 4096, START)).isEqualTo(2);
        assertThat(allowed(1, 100, START)).isEqualTo(2);
    }
}
