package io.dunlin.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class SlowdownTest {
    @Test
    void anUnchangedLoopTakesOneRound() throws IOException {
        assertThat(persists(1.1)).isFalse();
    }

    @Test
    void disturbedRoundsAreRepeated() throws IOException {
        assertThat(persists(2.5, 1.6, 1.0)).isFalse();
    }

    @Test
    void aLoopThatIsTwiceAsSlowFailsDespiteNoise() throws IOException {
        assertThat(persists(2.0, 1.5, 2.4)).isTrue();
    }

    @Test
    void aMissingMeasurementDoesNotPass() throws IOException {
        assertThat(Slowdown.persists(Double.NaN, () -> Double.NaN)).isTrue();
    }

    private static boolean persists(double first, double... ratios) throws IOException {
        return Slowdown.persists(first, DoubleStream.of(ratios).iterator()::nextDouble);
    }
}
