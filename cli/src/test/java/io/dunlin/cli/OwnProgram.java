package io.dunlin.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds command lines that run {@code overlay-node} in a child process, with a footprint small enough to run several
 * at once.
 */
public final class OwnProgram {
    private OwnProgram() {}

    public static List<String> command(String... arguments) {
        return with(System.getProperty("java.class.path"), arguments);
    }

    /** Returns the command line with a different class path, for a user who cannot read the build directory. */
    static List<String> with(String classPath, String... arguments) {
        return java(classPath, Main.class, arguments);
    }

    /** Returns the command line for another main class. */
    static List<String> of(Class<?> main, String... arguments) {
        return java(System.getProperty("java.class.path"), main, arguments);
    }

    private static List<String> java(String classPath, Class<?> main, String... arguments) {
        var all = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx160m",
                "-cp",
                classPath,
                main.getName()));
        all.addAll(List.of(arguments));
        return all;
    }
}
