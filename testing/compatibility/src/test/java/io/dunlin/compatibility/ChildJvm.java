package io.dunlin.compatibility;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A Java program in a child process, controlled through lines on its standard input and output. It is killed when the
 * test JVM exits, even if the test is interrupted.
 */
public final class ChildJvm implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int LAST_LINES = 30;

    private final Process process;
    private final PrintWriter input;
    private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
    private final Thread atExit;

    private ChildJvm(Process process) {
        this.process = process;
        this.input = new PrintWriter(process.outputWriter());
        this.atExit = new Thread(process::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(atExit);
        Thread.ofVirtual().start(this::read);
    }

    /** Starts a program, with its standard error merged into its standard output. */
    public static ChildJvm start(Collection<Path> classPath, String program, String... arguments) throws IOException {
        return start(Map.of(), classPath, program, arguments);
    }

    /** Starts a program with additional environment variables. */
    public static ChildJvm start(
            Map<String, String> environment, Collection<Path> classPath, String program, String... arguments)
            throws IOException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1", // the process runs for only a few seconds
                "-XX:+UseSerialGC",
                "-cp",
                classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
                program));
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command).redirectErrorStream(true);
        process.environment().putAll(environment);
        return new ChildJvm(process.start());
    }

    private void read() {
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.add(line);
            }
        } catch (IOException e) {
            output.add("unreadable: " + e);
        }
    }

    public void writeLine(String line) {
        input.println(line);
        input.flush();
    }

    /**
     * Waits for the next line that starts with the prefix, skipping other lines, and returns the text after the prefix.
     *
     * @throws AssertionError if no such line arrives within a minute; the message contains the last lines
     */
    public String await(String prefix) throws InterruptedException {
        return await(prefix + "…", line -> line.startsWith(prefix)).substring(prefix.length());
    }

    /** Waits like {@link #await(String)} for a node to log a message, which follows its time and level. */
    public void awaitLogged(String message) throws InterruptedException {
        var _ = await("… " + message, line -> line.contains(" " + message));
    }

    private String await(String description, Predicate<String> isAwaited) throws InterruptedException {
        var before = new ArrayList<String>();
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            String line = output.poll(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
            if (line == null) {
                throw new AssertionError("no line \"" + description + "\" within " + TIMEOUT.toSeconds() + " s:\n"
                        + String.join("\n", before.subList(Math.max(0, before.size() - LAST_LINES), before.size())));
            }
            if (isAwaited.test(line)) {
                return line;
            }
            before.add(line);
        }
    }

    /** Closes the program's standard input. */
    public void endInput() {
        input.close();
    }

    /** Sends SIGTERM, waits for the process to exit, and returns its exit code. */
    public int terminate() throws InterruptedException {
        process.toHandle().destroy(); // process.destroy() would close its output, too
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("the process did not exit within " + TIMEOUT.toSeconds() + " s");
        }
        return process.exitValue();
    }

    /** Kills the process with SIGKILL. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            // the JVM is already shutting down
        }
        input.close();
    }
}
