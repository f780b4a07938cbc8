package io.dunlin.runners.programs;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs host tools such as {@code ip} (iproute2) as root. Tools are looked up only in system directories and run in
 * {@code /} with a fixed environment, so a task cannot influence what they execute or load.
 */
final class HostCommand {
    static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private HostCommand() {}

    /** Returns the absolute path of a tool, or empty if it is not installed. */
    static Optional<Path> find(String tool) {
        return Stream.of(PATH.split(":"))
                .map(directory -> Path.of(directory).resolve(tool))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Returns the absolute path of a tool, or throws if it is not installed. */
    static String require(String tool) throws IOException {
        return find(tool)
                .orElseThrow(() -> new IOException("the program \"" + tool + "\" was not found in " + PATH))
                .toString();
    }

    /** Returns a process builder for a command whose first element is the name or absolute path of a system tool. */
    static ProcessBuilder builder(List<String> command) throws IOException {
        var absolute = new ArrayList<>(command);
        absolute.set(0, require(command.getFirst()));
        var builder = new ProcessBuilder(absolute).directory(new File("/"));
        builder.environment().clear();
        builder.environment().put("PATH", PATH);
        return builder;
    }

    /**
     * Runs a command to completion and returns its output.
     *
     * @throws IOException if the tool is missing or fails; the message includes its output
     */
    static String run(String... command) throws IOException {
        return run(List.of(command), String.join(" ", command) + ": ");
    }

    /** Works like {@link #run(String...)}, but leaves the command out of the error message. */
    static String output(List<String> command) throws IOException {
        return run(command, "");
    }

    private static String run(List<String> command, String errorPrefix) throws IOException {
        Process process = builder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), Charset.defaultCharset()).strip();
        try {
            if (process.waitFor() != 0) {
                throw new IOException(errorPrefix + output);
            }
            return output;
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(errorPrefix + "interrupted");
        }
    }
}
