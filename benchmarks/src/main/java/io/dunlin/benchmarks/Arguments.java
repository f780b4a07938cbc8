package io.dunlin.benchmarks;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;

/**
 * The command-line arguments of {@code benchmarks/run}.
 *
 * @param runLength the length of the run
 * @param json the file for JMH's JSON results, or null to write none
 * @param jvm additional arguments for the forked JVMs
 * @param benchmarks regular expressions that select benchmarks by name; if empty, all are run
 * @param jmh JMH's own options, which then also select the benchmarks, or null if there are none
 * @param showsHelp whether to print only the help text
 */
record Arguments(
        RunLength runLength,
        @Nullable Path json,
        List<String> jvm,
        List<String> benchmarks,
        @Nullable CommandLineOptions jmh,
        boolean showsHelp) {
    static final String HELP = """
            benchmarks/run [--short | --long] [--json FILE] [--jvm ARGUMENT]... [JMH OPTION]... [REGEX]...
            Run the JMH benchmarks of the data path. Fails if a benchmark fails or allocates unexpectedly, or if the
            hot loop is much slower than at the commit that last changed benchmarks/baseline.txt.

              --short            one fork and a few short iterations, as in CI (default)
              --long             five forks and longer iterations, for reliable times, without the baseline
              --json FILE        write JMH's results to FILE (benchmarks/run writes benchmarks/target/results.json)
              --jvm ARGUMENT     pass ARGUMENT to the forked JVMs, such as --jvm -XX:+UseParallelGC
              REGEX              run only benchmarks whose name matches, such as HotLoop or Path.*outbound
              JMH OPTION         such as -l, -f 3 or -prof gc. JMH then prints its own report, and neither allocation
                                 nor slowdown is checked. -h adds JMH's options to this text

            java -jar benchmarks.jar takes the same arguments.
            """;

    /** The length of each benchmark run. Each fork is a separate JVM, because JIT compilation varies between JVMs. */
    enum RunLength {
        /**
         * A smoke test that runs just long enough for JIT compilation to take effect. Its error estimate is
         * meaningless.
         */
        SHORT(1, 3, 200, 2, 200),
        /** One turn of a {@link Comparison}, in a JVM that is already warm. */
        TURN(0, 1, 5, 1, 50),
        LONG(5, 3, 1000, 5, 1000);

        final int forks;
        final int warmups;
        final int warmupMillis;
        final int iterations;
        final int iterationMillis;

        RunLength(int forks, int warmups, int warmupMillis, int iterations, int iterationMillis) {
            this.forks = forks;
            this.warmups = warmups;
            this.warmupMillis = warmupMillis;
            this.iterations = iterations;
            this.iterationMillis = iterationMillis;
        }
    }

    /**
     * Parses the command line.
     *
     * @throws IllegalArgumentException if it is invalid, with a one-line message
     */
    static Arguments of(String... args) {
        RunLength runLength = RunLength.SHORT;
        Path json = null;
        var jvm = new ArrayList<String>();
        var others = new ArrayList<String>();
        boolean showsHelp = false;
        for (int i = 0; i < args.length; i++) {
            switch (args[i]) {
                case "--short" -> runLength = RunLength.SHORT;
                case "--long" -> runLength = RunLength.LONG;
                case "--json" -> json = writable(valueOf(args, i++));
                case "--jvm" -> jvm.add(valueOf(args, i++));
                case "--help" -> showsHelp = true;
                default -> others.add(args[i]);
            }
        }
        CommandLineOptions jmh = others.stream().anyMatch(word -> word.matches("-[^-].*")) ? jmhOptions(others) : null;
        List<String> benchmarks = (jmh == null ? others : jmh.getIncludes())
                .stream().map(Arguments::regex).toList();
        return new Arguments(runLength, json, List.copyOf(jvm), benchmarks, jmh, showsHelp);
    }

    private static CommandLineOptions jmhOptions(List<String> words) {
        try {
            return new CommandLineOptions(words.toArray(String[]::new));
        } catch (CommandLineOptionException e) {
            throw new IllegalArgumentException("invalid JMH option: " + e.getMessage() + " (see -h)", e);
        }
    }

    private static String valueOf(String[] args, int option) {
        if (option + 1 == args.length) {
            throw new IllegalArgumentException(args[option] + " requires a value");
        }
        return args[option + 1];
    }

    private static Path writable(String file) {
        Path path = Path.of(file).toAbsolutePath();
        Path directory = path.getParent();
        if (Files.isDirectory(path) || directory == null || !Files.isWritable(directory)) {
            throw new IllegalArgumentException("--json " + file + ": cannot write to this path");
        }
        return path;
    }

    private static String regex(String text) {
        if (text.startsWith("-")) {
            throw new IllegalArgumentException("unknown option " + text + " (see --help)");
        }
        try {
            return Pattern.compile(text).pattern();
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("not a regular expression: " + text + " (" + e.getDescription() + ")");
        }
    }
}
