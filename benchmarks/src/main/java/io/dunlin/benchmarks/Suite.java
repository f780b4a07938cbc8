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
import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.RunnerException;

/**
 * The entry point of {@code benchmarks/run}, which reports failures in its exit status. For each selected case:
 * <ol>
 *   <li>{@link Jmh} measures this build, in a {@link Comparison} if the case is {@link ComparedWithBaseline}.
 *   <li>{@link ResultTable} prints a row.
 *   <li>{@link Slowdown} repeats both steps while this build seems much slower.
 *   <li>{@link Allocation} checks that the case allocates nothing, unless it {@link MayAllocate}.
 * </ol>
 *
 * <p>A command line with JMH's own options goes to {@link PlainJmh} instead.
 */
public final class Suite {
    private static final int FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;

    private final Jmh jmh;
    private final ResultTable table;
    private final Map<Case, Measurement> latest = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();
    private boolean lacksBaseline;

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
        if (arguments.jmh() != null) {
            return runPlain(new PlainJmh(arguments, arguments.jmh()));
        }
        var jmh = new Jmh(arguments);
        List<Case> cases = jmh.cases();
        if (cases.isEmpty()) {
            report("no benchmark matches " + String.join(" or ", arguments.benchmarks()));
            return BAD_ARGUMENTS;
        }
        var suite = new Suite(jmh, new ResultTable(System.out, cases));
        try {
            suite.measure(cases, arguments.runLength() == Arguments.RunLength.SHORT);
        } catch (RunnerException | IOException e) {
            suite.failures.add(String.valueOf(e.getMessage()));
        }
        suite.checkAllocation();
        if (arguments.json() != null) {
            suite.write(arguments.json());
        }
        suite.failures.forEach(Suite::report);
        report(suite.verdict());
        return suite.failures.isEmpty() ? 0 : FAILED;
    }

    private static int runPlain(PlainJmh jmh) {
        try {
            if (jmh.given().shouldHelp()) {
                System.out.println(Arguments.HELP);
                jmh.given().showHelp();
            } else if (!jmh.list()) {
                jmh.measure();
                report("with JMH's options, the checks for allocation and slowdown are skipped");
            }
            return 0;
        } catch (NoBenchmarksException e) {
            report("no benchmark matches " + String.join(" or ", jmh.given().getIncludes()) + ": -l lists them");
            return BAD_ARGUMENTS;
        } catch (RunnerException | IOException e) {
            report(e.getMessage() + (e.getCause() == null ? "" : ": " + e.getCause()));
            return FAILED;
        }
    }

    private String verdict() {
        if (!failures.isEmpty()) {
            return "FAILED";
        }
        return lacksBaseline
                ? "no check failed, but the one for a slowdown was skipped: there is no baseline"
                : "passed";
    }

    private void measure(List<Case> cases, boolean mayCompare)
            throws RunnerException, IOException, InterruptedException {
        List<Case> compared =
                cases.stream().filter(each -> mayCompare && each.isCompared()).toList();
        Optional<Path> baseline = compared.isEmpty() ? Optional.empty() : Baseline.build();
        table.printHeader();
        if (baseline.isPresent()) {
            compareAll(compared, baseline.get());
        } else if (!compared.isEmpty()) {
            lacksBaseline = true;
            measureAlone(compared);
        }
        for (Case each : cases) {
            if (!latest.containsKey(each)) {
                Measurement measurement = jmh.measure(each);
                latest.put(each, measurement);
                table.printRow(each, measurement);
            }
        }
    }

    /** A short fork would not do: on a busy machine it ends before the hot loop is compiled, and reports allocation. */
    private void measureAlone(List<Case> cases) throws IOException {
        try (var jvm = new BenchmarkJvm("this build", System.getProperty("java.class.path"), jmh.jvmFlags())) {
            for (Case each : cases) {
                Measurement measurement = Comparison.measureAlone(jvm, jmh.options(each, Arguments.RunLength.TURN));
                latest.put(each, measurement);
                table.printRow(each, measurement);
            }
        }
    }

    private void compareAll(List<Case> cases, Path baseline) throws IOException {
        try (var comparison = new Comparison(jmh, baseline)) {
            for (Case each : cases) {
                double ratio = compare(each, comparison);
                // Once the run has failed, further rounds would only delay it.
                if (failures.isEmpty() && Slowdown.persists(ratio, () -> compareInNewJvms(each, baseline))) {
                    failures.add(each + " took more than " + Slowdown.LIMIT + " times as long as the baseline in all "
                            + Slowdown.ROUNDS + " rounds; if that is intended, see benchmarks/baseline.txt");
                }
            }
        }
    }

    private double compareInNewJvms(Case measured, Path baseline) throws IOException {
        report("the ratio is above " + Slowdown.LIMIT + ", so the case is repeated in new JVMs");
        try (var comparison = new Comparison(jmh, baseline)) {
            return compare(measured, comparison);
        }
    }

    private double compare(Case measured, Comparison comparison) throws IOException {
        Comparison.Outcome outcome = comparison.measure(measured);
        latest.put(measured, outcome.current());
        table.printRow(measured, outcome);
        return outcome.ratio();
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

    static void report(String message) {
        System.err.println("benchmarks/run: " + message);
    }
}
