package io.dunlin.cli.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A long-running child process that announces its readiness on standard output. Its standard error goes to a file. */
final class ServerProcess {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final Process process;
    private final Path errors;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    /** The lines printed after the process became ready. Lines that do not fit are dropped. */
    private final BlockingQueue<String> lines = new ArrayBlockingQueue<>(64);

    /** Some programs, such as the JDK's file server, report a failed start on standard output. */
    private volatile String lastBeforeReady = "no error output";

    private ServerProcess(String name, Process process, Path errors) {
        this.name = name;
        this.process = process;
        this.errors = errors;
    }

    /**
     * Starts the process without waiting for it to be ready.
     *
     * @param readyMarker a substring of the line that the process prints when it is ready
     * @param errors the file that receives its standard error
     */
    static ServerProcess start(Programs programs, String name, List<String> command, String readyMarker, Path errors)
            throws IOException {
        return start(programs, name, new ProcessBuilder(command), readyMarker, errors);
    }

    /** Starts a process that has its own environment or working directory. */
    static ServerProcess start(Programs programs, String name, ProcessBuilder program, String readyMarker, Path errors)
            throws IOException {
        var process = programs.start(program.redirectError(errors.toFile()));
        var server = new ServerProcess(name, process, errors);
        Thread.ofVirtual().start(() -> server.follow(process.inputReader(StandardCharsets.UTF_8), readyMarker));
        return server;
    }

    private void follow(BufferedReader output, String readyMarker) {
        try (output) {
            output.lines().forEach(line -> {
                if (ready.isDone()) {
                    lines.offer(line);
                } else if (line.contains(readyMarker)) {
                    ready.complete(true);
                } else if (!line.isBlank()) {
                    lastBeforeReady = line;
                }
            });
        } catch (IOException | java.io.UncheckedIOException e) {
            // the process exited
        }
        ready.complete(false);
    }

    /**
     * Waits until the process is ready.
     *
     * @throws IOException if it exits first or times out; the message includes its last error line
     */
    void awaitReady() throws IOException {
        try {
            if (!ready.get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(name + " did not start: " + lastErrorLine());
            }
        } catch (TimeoutException | ExecutionException e) {
            throw new IOException(
                    name + " was not ready within " + START_TIMEOUT.toSeconds() + " s: " + lastErrorLine(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(name + ": interrupted", e);
        }
    }

    /**
     * Returns the next line of standard output that contains the marker.
     *
     * @throws IOException if the process prints no such line in time
     */
    String awaitLine(String marker) throws IOException {
        try {
            String line;
            while ((line = lines.poll(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) != null) {
                if (line.contains(marker)) {
                    return line;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(name + ": interrupted", e);
        }
        throw new IOException(name + " printed no line with " + marker);
    }

    /** Sends SIGTERM to the process and waits for it to exit. */
    void stop(Programs programs) {
        programs.stop(process);
    }

    /** Kills the process with SIGKILL and waits for it to exit. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    String lastErrorLine() throws IOException {
        var lines = Files.readAllLines(errors).stream()
                .filter(line -> !line.isBlank())
                .toList();
        return lines.isEmpty() ? lastBeforeReady : lines.getLast();
    }
}
