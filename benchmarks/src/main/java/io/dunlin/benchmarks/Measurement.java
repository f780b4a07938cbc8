package io.dunlin.benchmarks;

import java.util.List;
import java.util.Map;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;

/** The time and the allocation that JMH has measured for one case. */
record Measurement(RunResult result) {
    /** Returns the time of an operation in the median iteration, which a short disturbance does not change. */
    double nanos() {
        return result.getPrimaryResult().getStatistics().getPercentile(50);
    }

    double minNanos() {
        return result.getPrimaryResult().getStatistics().getMin();
    }

    double maxNanos() {
        return result.getPrimaryResult().getStatistics().getMax();
    }

    /** Returns 0 if only JMH and the JVM have allocated. */
    double bytesPerOperation() {
        return allocates() ? allocated(result.getSecondaryResults()) : 0;
    }

    boolean allocates() {
        List<Allocation> iterations = result.getAggregatedResult().getIterationResults().stream()
                .map(each -> new Allocation(
                        allocated(each.getSecondaryResults()),
                        each.getMetadata().getAllOps()))
                .toList();
        return Allocation.recursIn(iterations);
    }

    private static double allocated(Map<String, ?> secondaryResults) {
        return secondaryResults.get("gc.alloc.rate.norm") instanceof Result<?> profiled
                ? profiled.getScore()
                : Double.NaN;
    }
}
