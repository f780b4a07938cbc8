package io.dunlin.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.options.Options;

/**
 * Measures this build and the baseline in alternating turns. A shared machine's speed can halve from one second to the
 * next, but two consecutive turns mostly see the same speed.
 */
final class Comparison implements AutoCloseable {
    private static final int TURNS = 9;

    /** The compilers count calls, so a warm-up of a fixed duration would end too early on a slow machine. */
    private static final long WARM_UP_OPERATIONS = 400_000;

    /** Ends the warm-up of a build that has become extremely slow. */
    private static final int MAX_WARM_UP_TURNS = 100;

    /**
     * The result for one case.
     *
     * @param ratio the median, over all pairs of turns, of this build's time divided by the baseline's
     */
    record Outcome(Measurement current, Measurement baseline, double ratio) {}

    private final Jmh jmh;
    private final BenchmarkJvm current;
    private final BenchmarkJvm baseline;

    Comparison(Jmh jmh, Path baselineJar) throws IOException {
        this.jmh = jmh;
        this.current = new BenchmarkJvm("this build", System.getProperty("java.class.path"), jmh.jvmFlags());
        this.baseline = new BenchmarkJvm(
                "the baseline; if the benchmark is new, see benchmarks/baseline.txt",
                baselineJar.toString(),
                jmh.jvmFlags());
    }

    Outcome measure(Case measured) throws IOException {
        Options turn = jmh.options(measured, Arguments.RunLength.TURN);
        warmUp(turn, List.of(current, baseline));
        var ours = new ArrayList<RunResult>();
        var theirs = new ArrayList<RunResult>();
        var ratios = new ArrayList<Double>();
        for (int i = 0; i < TURNS; i++) {
            current.start(turn);
            ours.add(current.await());
            baseline.start(turn);
            theirs.add(baseline.await());
            ratios.add(ours.getLast().getPrimaryResult().getScore()
                    / theirs.getLast().getPrimaryResult().getScore());
        }
        ratios.sort(null);
        return new Outcome(merge(ours), merge(theirs), ratios.get(TURNS / 2));
    }

    /** Measures one build with the same warm-up and the same turns, for a run that has no baseline. */
    static Measurement measureAlone(BenchmarkJvm build, Options turn) throws IOException {
        warmUp(turn, List.of(build));
        var turns = new ArrayList<RunResult>();
        for (int i = 0; i < TURNS; i++) {
            build.start(turn);
            turns.add(build.await());
        }
        return merge(turns);
    }

    /** Warms up the builds at the same time. */
    private static void warmUp(Options turn, List<BenchmarkJvm> builds) throws IOException {
        long operations = 0;
        for (int i = 0; i < MAX_WARM_UP_TURNS && operations < WARM_UP_OPERATIONS; i++) {
            for (BenchmarkJvm build : builds) {
                build.start(turn);
            }
            long fewest = Long.MAX_VALUE;
            for (BenchmarkJvm build : builds) {
                fewest = Math.min(fewest, operations(build.await()));
            }
            operations += fewest;
        }
    }

    private static long operations(RunResult turn) {
        return turn.getAggregatedResult().getIterationResults().stream()
                .mapToLong(each -> each.getMetadata().getAllOps())
                .sum();
    }

    private static Measurement merge(List<RunResult> turns) {
        return new Measurement(new RunResult(
                turns.getFirst().getParams(),
                turns.stream()
                        .flatMap(each -> each.getBenchmarkResults().stream())
                        .toList()));
    }

    @Override
    public void close() {
        current.close();
        baseline.close();
    }
}
