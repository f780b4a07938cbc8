package io.dunlin.benchmarks;

import java.util.List;

/**
 * The memory that one iteration of a benchmark allocated.
 *
 * @param bytesPerOperation the profiler's figure, or NaN if it has none
 * @param operations the number of operations that the iteration completed
 */
record Allocation(double bytesPerOperation, long operations) {
    private static final double NEGLIGIBLE_BYTES_PER_OPERATION = 0.5;

    /**
     * An upper bound on the bytes that JMH itself allocates per iteration. The profiler attributes these bytes to the
     * benchmark's operations, which inflates the per-operation figure when a busy machine completes only a few
     * operations.
     */
    private static final double HARNESS_BYTES = 16_384;

    /**
     * Returns whether a benchmark allocates for its operations, which shows in more than one iteration. The profiler
     * also counts what the JVM allocates only once, and on a busy machine that can happen after the warm-up.
     */
    static boolean recursIn(List<Allocation> iterations) {
        return iterations.stream().filter(each -> !each.isNegligible()).count() > 1;
    }

    /** Both comparisons are false for NaN, so an iteration that was not measured counts as allocating. */
    private boolean isNegligible() {
        return bytesPerOperation <= NEGLIGIBLE_BYTES_PER_OPERATION || bytesPerOperation * operations <= HARNESS_BYTES;
    }
}
