package io.dunlin.node;

import io.dunlin.testkit.NamespaceLab;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs a test class in a separate JVM, so that a test can kill it. Uses the current JVM's executable and class path.
 */
final class JavaProgram {
    private JavaProgram() {}

    /**
     * Returns the command line. Only the C1 compiler is enabled, because these processes are numerous and short-lived.
     */
    static String[] command(Class<?> program, String... arguments) {
        List<String> java = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName());
        return Stream.concat(java.stream(), Stream.of(arguments)).toArray(String[]::new);
    }

    static Process start(NamespaceLab lab, String host, Class<?> program, String... arguments) {
        return lab.start(host, command(program, arguments));
    }

    /**
     * Reads the output up to the first line with the given prefix.
     *
     * @return the rest of that line
     * @throws AssertionError if the output ends first
     */
    static String await(BufferedReader output, String prefix) {
        var before = new StringBuilder();
        try {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(prefix)) {
                    return line.substring(prefix.length());
                }
                before.append(line).append('\n');
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        throw new AssertionError("exited before printing \"" + prefix + "\":\n" + before);
    }
}
