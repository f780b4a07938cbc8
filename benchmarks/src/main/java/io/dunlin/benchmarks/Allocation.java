package io.dunlin.benchmarks;

import java.util.List;

/**
 * The memory that one iteration of a benchmark allocated.
 *
 * @param bytesPerOperation the profiler's figure, or NaN if it has none
 * @param operations the number of operations that the iteration completed
 */
record Allocation(double bytesPerOperation, long operations) {
    /** This is less than one object for a batch of 64 packets. */
    private static final double NEGLIGIBLE_BYTES_PER_OPERATION = 0.2;

    /**
     * An upper bound on the bytes that JMH itself allocates per iteration. The profiler attributes these bytes to the
     * benchmark's operations, which inflates the per-operation figure when a busy machine completes only a few
     * operations.
     */
    private static final double HARNESS_BYTES = 16_384;

    /**
     * Returns whether a benchmark allocates for its operations, which shows in most iterations. The profiler also
     * counts the tear-down, and what the JVM allocates only once, which can happen after the warm-up.
     */
    static boolean recursIn(List<Allocation> iterations) {
        return iterations.stream().filter(each -> !each.isNegligible()).count() > iterations.size() / 2;
    }

    /** Both comparisons are false for NaN, so an iteration that was not measured counts as allocating. */
    private boolean isNegligible() {
        return bytesPerOperation <= NEGLIGIBLE_BYTES_PER_OPERATION || bytesPerOperation * operations <= HARNESS_BYTES;
    }
}
