package io.dunlin.benchmarks;

import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.results.BenchmarkResult;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.format.OutputFormat;

/**
 * Prints JMH results as a table with one row per benchmark. Also buffers JMH's own output in case a benchmark fails,
 * and records which benchmarks allocated memory unexpectedly.
 */
final class ResultTable implements OutputFormat {
    private static final String ROW = "%-34s %-18s %12s %10s %10s%n";

    private final PrintStream out;
    private final StringBuilder output = new StringBuilder();
    private final List<String> allocating = new ArrayList<>();

    ResultTable(PrintStream out) {
        this.out = out;
    }

    /** Returns the JMH and benchmark output that has been buffered since the last table row was printed. */
    String unfinished() {
        return output.toString().strip();
    }

    /** Returns the benchmarks that allocated memory although they are required to be allocation-free. */
    List<String> allocating() {
        return allocating;
    }

    @Override
    public void startRun() {
        out.printf(Locale.ROOT, ROW, "benchmark", "parameters", "ns/op", "± 99.9 %", "B/op");
    }

    @Override
    public void startBenchmark(BenchmarkParams params) {
        output.setLength(0);
    }

    @Override
    public void endBenchmark(BenchmarkResult result) {
        BenchmarkParams params = result.getParams();
        Result<?> time = result.getPrimaryResult();
        String parameters = params.getParamsKeys().stream()
                .map(key -> key + "=" + params.getParam(key))
                .collect(Collectors.joining(" "));
        String name = params.getBenchmark();
        String shown = name.substring(name.lastIndexOf('.', name.lastIndexOf('.') - 1) + 1);
        out.printf(
                Locale.ROOT,
                ROW,
                shown,
                parameters,
                number(time.getScore(), "%.2f"),
                number(time.getScoreError(), "%.2f"),
                number(bytesPerOperation(result.getSecondaryResults()), "%.1f"));
        List<Allocation> iterations = result.getIterationResults().stream()
                .map(each -> new Allocation(
                        bytesPerOperation(each.getSecondaryResults()),
                        each.getMetadata().getAllOps()))
                .toList();
        if (!mayAllocate(params) && Allocation.recursIn(iterations)) {
            allocating.add((shown + " " + parameters).strip());
        }
        output.setLength(0);
    }

    private static double bytesPerOperation(Map<String, ?> secondaryResults) {
        return secondaryResults.get("gc.alloc.rate.norm") instanceof Result<?> profiled
                ? profiled.getScore()
                : Double.NaN;
    }

    private static String number(double value, String format) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, format, value);
    }

    private static boolean mayAllocate(BenchmarkParams params) {
        String benchmark = params.getBenchmark();
        int dot = benchmark.lastIndexOf('.');
        try {
            Class<?> owner = Class.forName(benchmark.substring(0, dot), false, ResultTable.class.getClassLoader());
            return Arrays.stream(owner.getMethods())
                    .filter(method -> method.getName().equals(benchmark.substring(dot + 1)))
                    .anyMatch(method -> mayAllocate(method, params));
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("JMH ran " + benchmark + ", but its class cannot be found", e);
        }
    }

    private static boolean mayAllocate(Method benchmark, BenchmarkParams params) {
        MayAllocate may = benchmark.getAnnotation(MayAllocate.class);
        return may != null
                && (may.with().length == 0
                        || params.getParamsKeys().stream()
                                .map(key -> key + "=" + params.getParam(key))
                                .anyMatch(List.of(may.with())::contains));
    }

    @Override
    public void print(String text) {
        output.append(text);
    }

    @Override
    public void println(String line) {
        output.append(line).append('\n');
    }

    @Override
    public void verbosePrintln(String line) {}

    @Override
    public void write(int character) {
        output.append((char) character);
    }

    @Override
    public void write(byte[] bytes) {
        output.append(new String(bytes, StandardCharsets.UTF_8));
    }

    @Override
    public void iteration(BenchmarkParams benchmark, IterationParams params, int iteration) {}

    @Override
    public void iterationResult(
            BenchmarkParams benchmark, IterationParams params, int iteration, IterationResult result) {}

    @Override
    public void endRun(Collection<RunResult> results) {}

    @Override
    public void flush() {
        out.flush();
    }

    @Override
    public void close() {}
}
