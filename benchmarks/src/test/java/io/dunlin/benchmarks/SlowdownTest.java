package io.dunlin.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.runner.RunnerException;

class SlowdownTest {
    @Test
    void anUnchangedLoopTakesOneRound() throws RunnerException {
        assertThat(persists(1.1)).isFalse();
    }

    @Test
    void disturbedRoundsAreRepeated() throws RunnerException {
        assertThat(persists(2.5, 1.6, 1.9, 1.0)).isFalse();
    }

    @Test
    void aLoopThatIsTwiceAsSlowFailsDespiteNoise() throws RunnerException {
        assertThat(persists(2.0, 1.5, 2.4, 1.7)).isTrue();
    }

    @Test
    void aMissingMeasurementDoesNotPass() throws RunnerException {
        assertThat(Slowdown.persists(() -> Double.NaN)).isTrue();
    }

    private static boolean persists(double... ratios) throws RunnerException {
        return Slowdown.persists(DoubleStream.of(ratios).iterator()::nextDouble);
    }
}
