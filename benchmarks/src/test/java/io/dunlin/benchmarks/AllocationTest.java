package io.dunlin.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class AllocationTest {
    private static final Allocation ONLY_THE_HARNESS = new Allocation(1.8, 3_100);
    private static final Allocation ONE_OBJECT_PER_OPERATION = new Allocation(16.2, 25_000);

    @Test
    void ignoresTheHarnessWhenFewOperationsComplete() {
        assertThat(Allocation.recursIn(List.of(ONLY_THE_HARNESS, ONLY_THE_HARNESS)))
                .isFalse();
    }

    @Test
    void ignoresAnAllocationInOneIteration() {
        assertThat(Allocation.recursIn(List.of(new Allocation(1.27, 25_300), ONLY_THE_HARNESS)))
                .isFalse();
    }

    @Test
    void ignoresTheTearDownBesideALateInitialization() {
        var once = new Allocation(5, 25_000);
        assertThat(Allocation.recursIn(List.of(ONLY_THE_HARNESS, once, ONLY_THE_HARNESS, ONLY_THE_HARNESS, once)))
                .isFalse();
    }

    @Test
    void findsOneObjectPerBatch() {
        var perBatch = new Allocation(16.0 / 64, 200_000);
        assertThat(Allocation.recursIn(List.of(perBatch, perBatch))).isTrue();
    }

    @Test
    void findsAnAllocationInMostIterations() {
        assertThat(Allocation.recursIn(List.of(ONE_OBJECT_PER_OPERATION, ONLY_THE_HARNESS, ONE_OBJECT_PER_OPERATION)))
                .isTrue();
    }

    @Test
    void failsIfNothingWasMeasured() {
        var unmeasured = new Allocation(Double.NaN, 25_000);
        assertThat(Allocation.recursIn(List.of(unmeasured, unmeasured))).isTrue();
    }

    @Test
    void everyRunHasEnoughIterationsToFindAnAllocation() {
        assertThat(List.of(Arguments.RunLength.SHORT, Arguments.RunLength.LONG))
                .allSatisfy(length -> assertThat(length.iterations).isGreaterThan(1));
    }
}
