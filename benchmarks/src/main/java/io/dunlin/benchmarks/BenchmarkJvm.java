package io.dunlin.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;

/**
 * A child JVM that runs one build's benchmarks on request. Unlike a fork of JMH, it keeps its compiled code between
 * runs, so two builds can take short turns. A request and its result are one line each, on the standard streams.
 */
final class BenchmarkJvm implements AutoCloseable {
    /** Distinguishes a message from what the JVM or a benchmark prints. */
    private static final String PREFIX = "jmh-message ";

    private final String name;
    private final Process process;
    private final PrintStream requests;

    BenchmarkJvm(String name, String classPath, List<String> flags) throws IOException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        // With -Xbatch, no compiler thread is still running when the other build takes its turn.
        command.addAll(List.of("-Xbatch", "-Djmh.ignoreLock=true", "-cp", classPath, BenchmarkJvm.class.getName()));
        this.name = name;
        this.process = new ProcessBuilder(command).redirectErrorStream(true).start();
        this.requests = new PrintStream(process.getOutputStream(), true, UTF_8);
    }

    /** Serves requests until the parent exits. */
    public static void main(String... args) throws IOException, RunnerException {
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            IO.println(encode(Jmh.run((Options) decode(line))));
        }
    }

    /** Starts a run. If the JVM has exited, {@link #await} reports that. */
    void start(Options options) throws IOException {
        requests.println(encode(options));
    }

    /**
     * Waits for the result of the run.
     *
     * @throws IOException if the benchmark or the JVM fails, with their output in its message
     */
    RunResult await() throws IOException {
        var output = new StringBuilder();
        for (String line; (line = process.inputReader().readLine()) != null; ) {
            if (line.startsWith(PREFIX)) {
                System.err.print(output);
                return (RunResult) decode(line);
            }
            output.append(line).append('\n');
        }
        throw new IOException(output + "The failure above is in " + name);
    }

    private static String encode(Serializable message) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new ObjectOutputStream(bytes)) {
            out.writeObject(message);
        }
        return PREFIX + Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static Object decode(String line) throws IOException {
        byte[] bytes = Base64.getDecoder().decode(line.substring(PREFIX.length()));
        try (var in = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
            return in.readObject();
        } catch (ClassNotFoundException e) {
            throw new IOException("the other build sent an unknown class: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
