package io.dunlin.interop.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process that a {@link Lab} started, with its standard output and standard error combined. Thread-safe. */
public final class Child {
    /** The limit of every wait. It is generous, because tests run on loaded machines. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int REPORTED_LINES = 150;

    private final String label;
    private final Process process;
    private final List<String> lines = new ArrayList<>();
    private final BitSet returned = new BitSet();
    private boolean outputEnded;

    Child(String label, ProcessBuilder builder) {
        this.label = label;
        try {
            process = builder.redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new UncheckedIOException(label, e);
        }
        Thread.ofPlatform().daemon().name("output of " + label).start(this::collectOutput);
    }

    private void collectOutput() {
        try (BufferedReader reader = process.inputReader(UTF_8)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                add(line);
            }
        } catch (IOException e) {
            add("(the rest of the output is lost: " + e + ")");
        }
        synchronized (this) {
            outputEnded = true;
            notifyAll();
        }
    }

    private synchronized void add(String line) {
        lines.add(line);
        notifyAll();
    }

    /**
     * Returns the first line that contains the text and that no earlier call has returned. The test fails if the process
     * exits without printing one.
     */
    public synchronized String awaitLine(String text) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (int next = 0; ; next++) {
            while (next == lines.size()) {
                if (outputEnded) {
                    throw failure("exited without printing \"" + text + "\"");
                }
                waitUntil(deadline, "print \"" + text + "\"");
            }
            if (!returned.get(next) && lines.get(next).contains(text)) {
                returned.set(next);
                return lines.get(next);
            }
        }
    }

    /** Like {@link #awaitLine}, but returns only what follows the text, such as the number after {@code "port "}. */
    public String awaitValue(String text) {
        String line = awaitLine(text);
        return line.substring(line.indexOf(text) + text.length()).strip();
    }

    /** Writes a line to the standard input. */
    public void send(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(report(), e);
        }
    }

    /** Closes the standard input. */
    public void closeInput() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(report(), e);
        }
    }

    /** Waits for the end of the process and of its output, and returns the exit status. */
    public int awaitExit() {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        synchronized (this) {
            while (!outputEnded) {
                waitUntil(deadline, "exit");
            }
        }
        return process.onExit()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join()
                .exitValue();
    }

    /** Waits for the end of the process and returns its output. The test fails unless the exit status is 0. */
    public String awaitSuccess() {
        if (awaitExit() != 0) {
            throw failure("failed");
        }
        return output();
    }

    /** Sends SIGTERM and returns the exit status. */
    public int terminate() {
        // Process.destroy would also close the pipe, and lose what the process prints while it stops.
        process.toHandle().destroy();
        return awaitExit();
    }

    /** Sends SIGKILL to the process and its descendants, and waits until the process is gone. */
    public void kill() {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.toHandle().destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** Returns everything that the process has printed so far. */
    public synchronized String output() {
        return String.join("\n", lines);
    }

    /** Returns the state of the process and the end of its output. */
    synchronized String report() {
        String state = process.isAlive() ? "running" : "exit status " + process.exitValue();
        int omitted = Math.max(0, lines.size() - REPORTED_LINES);
        return "---- " + label + " (" + state + (omitted > 0 ? ", " + omitted + " lines omitted" : "") + ")\n"
                + String.join("\n", lines.subList(omitted, lines.size()));
    }

    @SuppressWarnings("WaitNotInLoop") // The callers loop.
    private synchronized void waitUntil(long deadline, String expectation) {
        long remaining = deadline - System.nanoTime();
        if (remaining <= 0) {
            throw failure("did not " + expectation + " within " + TIMEOUT.toSeconds() + " s");
        }
        try {
            TimeUnit.NANOSECONDS.timedWait(this, remaining);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for " + label + " to " + expectation, e);
        }
    }

    private AssertionError failure(String what) {
        return new AssertionError(label + " " + what + "\n" + report());
    }
}
