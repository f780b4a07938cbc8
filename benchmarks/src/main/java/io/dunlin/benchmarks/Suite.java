package io.dunlin.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatFactory;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.RunnerException;

/**
 * The entry point of {@code benchmarks/run}, which reports failures in its exit status. For each selected case:
 * <ol>
 *   <li>{@link Jmh} measures this build, and then the {@link Baseline} if the case is {@link ComparedWithBaseline}.
 *   <li>{@link ResultTable} prints a row.
 *   <li>{@link Slowdown} repeats both steps while this build seems much slower.
 *   <li>{@link Allocation} checks that the case allocates nothing, unless it {@link MayAllocate}.
 * </ol>
 */
public final class Suite {
    private static final int FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;

    private final Jmh jmh;
    private final ResultTable table;
    private final Map<Case, Measurement> latest = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();

    private Suite(Jmh jmh, ResultTable table) {
        this.jmh = jmh;
        this.table = table;
    }

    public static void main(String... args) throws InterruptedException {
        System.exit(run(args));
    }

    private static int run(String... args) throws InterruptedException {
        Arguments arguments;
        try {
            arguments = Arguments.of(args);
        } catch (IllegalArgumentException e) {
            report(String.valueOf(e.getMessage()));
            return BAD_ARGUMENTS;
        }
        if (arguments.showsHelp()) {
            System.out.print(Arguments.HELP);
            return 0;
        }
        var jmh = new Jmh(arguments);
        List<Case> cases = jmh.cases();
        if (cases.isEmpty()) {
            report("no benchmark matches " + String.join(" or ", arguments.benchmarks()));
            return BAD_ARGUMENTS;
        }
        var suite = new Suite(jmh, new ResultTable(System.out, cases));
        try {
            suite.measure(cases);
        } catch (RunnerException | IOException e) {
            suite.failures.add(String.valueOf(e.getMessage()));
        }
        suite.checkAllocation();
        if (arguments.json() != null) {
            suite.write(arguments.json());
        }
        suite.failures.forEach(Suite::report);
        report(suite.failures.isEmpty() ? "passed" : "FAILED");
        return suite.failures.isEmpty() ? 0 : FAILED;
    }

    private void measure(List<Case> cases) throws RunnerException, IOException, InterruptedException {
        boolean needsBaseline = cases.stream().anyMatch(Case::isCompared);
        Optional<Path> baseline = needsBaseline ? Baseline.build() : Optional.empty();
        if (baseline.isPresent()) {
            report("a case with a ratio above " + Slowdown.LIMIT + " is measured up to " + Slowdown.ROUNDS + " times");
        }
        table.printHeader();
        for (Case each : cases) {
            if (!each.isCompared() || baseline.isEmpty()) {
                table.printRow(each, measure(each), Double.NaN);
            } else if (!failures.isEmpty()) {
                var _ = compare(each, baseline.get()); // The run has failed, so further rounds would only delay it.
            } else if (Slowdown.persists(() -> compare(each, baseline.get()))) {
                failures.add(each + " took more than " + Slowdown.LIMIT + " times as long as the baseline in all "
                        + Slowdown.ROUNDS + " rounds; if that is intended, see benchmarks/baseline.txt");
            }
        }
        if (needsBaseline && baseline.isEmpty()) {
            report("there is no baseline, so the run has not checked for a slowdown");
        }
    }

    private Measurement measure(Case measured) throws RunnerException {
        Measurement measurement = jmh.measure(measured);
        latest.put(measured, measurement);
        return measurement;
    }

    /** Runs one round, and returns this build's time divided by the baseline's. */
    private double compare(Case measured, Path baseline) throws RunnerException {
        Measurement current = measure(measured);
        try {
            double baselineNanos = jmh.measure(measured, baseline).nanos();
            table.printRow(measured, current, baselineNanos);
            return current.nanos() / baselineNanos;
        } catch (RunnerException e) {
            throw new RunnerException(
                    e.getMessage()
                            + "\nThis failure is in the baseline; if the case is new, see benchmarks/baseline.txt",
                    e);
        }
    }

    private void checkAllocation() {
        latest.forEach((measured, measurement) -> {
            if (measurement.allocates() && !measured.mayAllocate()) {
                failures.add("unexpected allocation in: " + measured);
            }
        });
    }

    private void write(Path file) {
        List<RunResult> results =
                latest.values().stream().map(Measurement::result).toList();
        var json = new ByteArrayOutputStream();
        ResultFormatFactory.getInstance(ResultFormatType.JSON, new PrintStream(json, true, UTF_8))
                .writeOut(results);
        try {
            Files.write(file, json.toByteArray());
        } catch (IOException e) {
            failures.add("cannot write " + file + ": " + e);
        }
    }

    private static void report(String message) {
        System.err.println("benchmarks/run: " + message);
    }
}
