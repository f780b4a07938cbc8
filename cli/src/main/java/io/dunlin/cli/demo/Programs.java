package io.dunlin.cli.demo;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs child processes with timeouts. {@link #close} terminates any remaining child processes and prevents new ones
 * from starting, so none are leaked. Thread-safe.
 */
final class Programs implements AutoCloseable {
    /** The maximum captured output per stream, in bytes. The rest is discarded. */
    private static final int MAX_OUTPUT_BYTES = 1 << 20;

    private static final Duration GRACE = Duration.ofSeconds(5);

    private final Set<Process> running = new HashSet<>();
    private boolean closed;

    /** Thrown when the demo's shutdown terminates a child process or prevents it from starting. */
    static final class StoppedException extends IOException {
        private static final long serialVersionUID = 1;

        StoppedException() {
            super("stopped");
        }
    }

    record Outcome(int exitCode, String output, String errors) {
        boolean succeeded() {
            return exitCode == 0;
        }

        /** Returns the last line of output, for use in an error message. */
        String lastLine() {
            String text = errors.isBlank() ? output : errors;
            return text.isBlank()
                    ? "exit code " + exitCode
                    : text.lines()
                            .filter(line -> !line.isBlank())
                            .toList()
                            .getLast()
                            .strip();
        }
    }

    /**
     * Runs a program to completion.
     *
     * @throws IOException if the program cannot be started, or is stopped because it exceeds {@code timeout}
     */
    Outcome run(Duration timeout, List<String> command) throws IOException {
        return run(timeout, new ProcessBuilder(command));
    }

    /** Runs a program to completion, with its own environment or working directory. */
    Outcome run(Duration timeout, ProcessBuilder program) throws IOException {
        List<String> command = program.command();
        var process = start(program);
        try {
            process.getOutputStream().close();
            var output = captured(process.getInputStream());
            var errors = captured(process.getErrorStream());
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(String.join(" ", command) + ": timed out after " + timeout.toSeconds() + " s");
            }
            if (isClosed()) {
                throw new StoppedException(); // the shutdown stopped the program, so ignore its exit code
            }
            return new Outcome(process.exitValue(), text(output), text(errors));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(String.join(" ", command) + ": interrupted", e);
        } finally {
            stop(process);
        }
    }

    /** Runs a program like {@link #run}, and throws if it exits with an error. */
    Outcome runOrThrow(Duration timeout, List<String> command) throws IOException {
        var outcome = run(timeout, command);
        if (!outcome.succeeded()) {
            throw new IOException(String.join(" ", command) + ": " + outcome.lastLine());
        }
        return outcome;
    }

    /** Starts a program that runs until {@link #stop} or {@link #close}. */
    Process start(ProcessBuilder program) throws IOException {
        synchronized (running) {
            if (closed) {
                throw new StoppedException();
            }
            running.removeIf(process -> !process.isAlive());
            var process = inPlainLocale(Tools.searchingEverywhere(program)).start();
            running.add(process);
            return process;
        }
    }

    /**
     * Makes a program print English messages and decimal points, because the demo parses its output. It keeps the user's
     * charset, which file names need.
     */
    private static ProcessBuilder inPlainLocale(ProcessBuilder program) {
        Map<String, String> environment = program.environment();
        String all = environment.remove("LC_ALL");
        if (all != null && !all.isEmpty()) {
            environment.put("LC_CTYPE", all);
        }
        environment.put("LC_MESSAGES", "C");
        environment.put("LC_NUMERIC", "C");
        return program;
    }

    /** Sends SIGTERM to a process and its descendants, and SIGKILL after a grace period. */
    void stop(Process process) {
        var all = new HashSet<>(process.descendants().toList());
        all.add(process.toHandle());
        all.forEach(ProcessHandle::destroy);
        for (var handle : all) {
            try {
                handle.onExit().get(GRACE.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException | ExecutionException e) {
                handle.destroyForcibly();
            } catch (InterruptedException e) {
                handle.destroyForcibly();
                Thread.currentThread().interrupt();
            }
        }
    }

    boolean isClosed() {
        synchronized (running) {
            return closed;
        }
    }

    @Override
    public void close() {
        List<Process> remaining;
        synchronized (running) {
            closed = true;
            remaining = running.stream().filter(Process::isAlive).toList();
        }
        remaining.forEach(Process::destroy); // signal all of them first, so that they exit in parallel
        remaining.forEach(this::stop);
    }

    private static FutureTask<String> captured(InputStream stream) {
        var task = new FutureTask<>(() -> {
            try (stream) {
                var text = new String(stream.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8);
                stream.skip(Long.MAX_VALUE);
                return text;
            }
        });
        Thread.ofVirtual().start(task);
        return task;
    }

    /**
     * Returns a child process's captured output. Waits with a timeout, because a descendant process may keep the pipe
     * open.
     */
    private static String text(FutureTask<String> captured) throws InterruptedException {
        try {
            return captured.get(GRACE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return "";
        }
    }
}
