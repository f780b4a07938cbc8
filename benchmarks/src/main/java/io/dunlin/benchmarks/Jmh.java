package io.dunlin.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.benchmarks.Arguments.RunLength;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormat;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Lists the selected cases, and runs them one at a time, with the allocation profiler. */
final class Jmh {
    /**
     * The options for the forked JVMs. They match those of the node launcher, with a heap large enough for a
     * million-entry table.
     */
    private static final List<String> JVM = List.of(
            "--sun-misc-unsafe-memory-access=allow", // Required by JMH.
            "-Xms512m",
            "-Xmx512m",
            "--enable-native-access=ALL-UNNAMED");

    private final Arguments arguments;

    Jmh(Arguments arguments) {
        this.arguments = arguments;
    }

    List<Case> cases() {
        Map<String, String[]> chosen = chosenParameters();
        OutputFormat silent = OutputFormatFactory.createFormatInstance(System.err, VerboseMode.SILENT);
        var cases = new ArrayList<Case>();
        for (BenchmarkListEntry each : BenchmarkList.defaultList().find(silent, arguments.benchmarks(), List.of())) {
            var values = new HashMap<>(each.getParams().orElse(Map.of()));
            values.replaceAll(chosen::getOrDefault);
            cases.addAll(Case.combinations(each.getUsername(), values));
        }
        return cases;
    }

    /** Returns the values of the parameters that name a cipher engine, as far as this machine has the engines. */
    static Map<String, String[]> availableEngines() {
        String[] engines = EspBenchmark.engines();
        var chosen = new HashMap<String, String[]>();
        chosen.put(EspBenchmark.ENGINE, engines);
        if (!List.of(engines).contains("openssl")) {
            chosen.put("cipher", new String[] {engines[0]});
        }
        return chosen;
    }

    /** Returns the values that replace those in the benchmarks' annotations. */
    private Map<String, String[]> chosenParameters() {
        var chosen = new HashMap<>(availableEngines());
        if (arguments.runLength() == RunLength.SHORT && arguments.benchmarks().isEmpty()) {
            // The pools may allocate, so their other combinations would add two minutes and no check.
            chosen.put("percent", new String[] {"99"});
            chosen.put("policy", new String[] {"NEXT_FIT"});
        }
        return chosen;
    }

    /** Measures this build in forked JVMs. */
    Measurement measure(Case measured) throws RunnerException {
        return new Measurement(run(options(measured, arguments.runLength())));
    }

    /**
     * Runs one case silently.
     *
     * @throws RunnerException if it fails, with JMH's output in its message
     */
    static RunResult run(Options options) throws RunnerException {
        var output = new ByteArrayOutputStream();
        OutputFormat format =
                OutputFormatFactory.createFormatInstance(new PrintStream(output, true, UTF_8), VerboseMode.NORMAL);
        try {
            return new Runner(options, format).runSingle();
        } catch (RunnerException e) {
            throw new RunnerException(e + "\n" + output.toString(UTF_8), e);
        }
    }

    List<String> jvmFlags() {
        return Stream.of(daemonFlags(), JVM, arguments.jvm())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the flags of {@code cli/jvm.options}, except those that size the heap, which is larger here. */
    private static List<String> daemonFlags() {
        try (InputStream file = Objects.requireNonNull(Jmh.class.getResourceAsStream("/jvm.options"), "jvm.options")) {
            return new String(file.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("-XX:"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Options options(Case measured, RunLength length) {
        ChainedOptionsBuilder options = new OptionsBuilder()
                .include("^" + Pattern.quote(measured.benchmark()) + "$")
                .shouldFailOnError(true)
                .addProfiler(GCProfiler.class)
                .jvmArgs(jvmFlags().toArray(String[]::new))
                .forks(length.forks)
                .warmupIterations(length.warmups)
                .warmupTime(TimeValue.milliseconds(length.warmupMillis))
                .measurementIterations(length.iterations)
                .measurementTime(TimeValue.milliseconds(length.iterationMillis));
        measured.parameters().forEach(options::param);
        return options.build();
    }
}
