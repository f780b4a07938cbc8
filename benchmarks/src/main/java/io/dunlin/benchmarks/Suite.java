package io.dunlin.benchmarks;

import java.util.List;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * The entry point of {@code benchmarks/run}. Runs JMH with the allocation profiler, prints the results as a table, and
 * reports failures in the exit status.
 */
public final class Suite {
    private static final int FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;

    /**
     * The options for the forked JVMs. They match those of the node launcher, with a heap large enough for a
     * million-entry table.
     */
    private static final List<String> JVM = List.of(
            "--sun-misc-unsafe-memory-access=allow", // Required by JMH.
            "-Xms512m",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "--enable-native-access=ALL-UNNAMED");

    private Suite() {}

    public static void main(String... args) {
        System.exit(run(args));
    }

    static int run(String... args) {
        Arguments arguments;
        try {
            arguments = Arguments.of(args);
        } catch (IllegalArgumentException e) {
            System.err.println("benchmarks/run: " + e.getMessage());
            return BAD_ARGUMENTS;
        }
        if (arguments.showsHelp()) {
            System.out.print(Arguments.HELP);
            return 0;
        }
        return measure(arguments);
    }

    private static int measure(Arguments arguments) {
        var table = new ResultTable(System.out);
        try {
            var _ = new Runner(options(arguments).build(), table).run();
        } catch (NoBenchmarksException _) {
            System.err.println("benchmarks/run: no benchmark matches " + String.join(" or ", arguments.benchmarks()));
            return BAD_ARGUMENTS;
        } catch (RunnerException e) {
            System.err.println(table.unfinished());
            System.err.println("benchmarks/run: " + e.getMessage());
            return FAILED;
        }
        if (!table.allocating().isEmpty()) {
            System.err.println("benchmarks/run: unexpected allocation in: " + String.join(", ", table.allocating()));
            return FAILED;
        }
        return 0;
    }

    private static ChainedOptionsBuilder options(Arguments arguments) {
        Arguments.RunLength form = arguments.runLength();
        ChainedOptionsBuilder options = new OptionsBuilder()
                .shouldFailOnError(true)
                .addProfiler(GCProfiler.class)
                .jvmArgs(JVM.toArray(String[]::new))
                .jvmArgsAppend(arguments.jvm().toArray(String[]::new))
                .param(EspBenchmark.ENGINE, EspBenchmark.engines())
                .forks(form.forks)
                .warmupIterations(form.warmups)
                .warmupTime(TimeValue.milliseconds(form.warmupMillis))
                .measurementIterations(form.iterations)
                .measurementTime(TimeValue.milliseconds(form.iterationMillis));
        if (form == Arguments.RunLength.SHORT && arguments.benchmarks().isEmpty()) {
            // The pools may allocate, so their other combinations would add two minutes and no check.
            options.param("percent", "99").param("policy", "NEXT_FIT");
        }
        if (arguments.json() != null) {
            options.resultFormat(ResultFormatType.JSON).result(arguments.json().toString());
        }
        arguments.benchmarks().forEach(options::include);
        return options;
    }
}
