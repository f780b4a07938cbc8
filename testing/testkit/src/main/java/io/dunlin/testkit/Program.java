package io.dunlin.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs an external program for a test, always with a timeout, and captures its output. */
public final class Program {
    /** The result of a finished program: its exit status and its combined standard output and standard error. */
    public record Result(List<String> command, int status, String output) {
        /**
         * Returns this result if the program succeeded.
         *
         * @throws AssertionError if the program failed; the message includes the command and its output
         */
        public Result orFail() {
            if (status != 0) {
                throw new AssertionError(String.join(" ", command) + ": exit status " + status + "\n" + output);
            }
            return this;
        }
    }

    private Program() {}

    /** Returns whether the program is in one of Debian's standard binary directories. */
    public static boolean isInstalled(String name) {
        return List.of("/usr/bin", "/usr/sbin", "/bin", "/sbin").stream()
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
    }

    /** Runs a program until it exits. If it exceeds the timeout, it is killed and the test fails. */
    public static Result run(Duration limit, List<String> command) {
        try {
            Path output = Files.createTempFile("dunlin-program", ".out");
            try {
                Process process = new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        // The file that discards output is the null device of this system.
                        .redirectInput(ProcessBuilder.Redirect.DISCARD.file())
                        .redirectOutput(output.toFile())
                        .start();
                if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                    kill(process);
                    throw new AssertionError(
                            String.join(" ", command) + ": timed out after " + limit + "\n" + Files.readString(output));
                }
                return new Result(command, process.exitValue(), Files.readString(output, StandardCharsets.ISO_8859_1));
            } finally {
                Files.delete(output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(String.join(" ", command), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted: " + String.join(" ", command), e);
        }
    }

    /**
     * Sends SIGKILL to a process and its descendants, parents first. In the opposite order, a supervisor such as
     * nginx's master process replaces a killed worker before it is killed itself, and the replacement survives.
     */
    public static void kill(Process process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
