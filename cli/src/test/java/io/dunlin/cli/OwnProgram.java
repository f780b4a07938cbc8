package io.dunlin.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds command lines that run {@code overlay-node} in a child process, with a footprint small enough to run several
 * at once.
 */
public final class OwnProgram {
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private OwnProgram() {}

    public static List<String> command(String... arguments) {
        return of(Main.class, arguments);
    }

    /** Returns the command line with a different class path, for a user who cannot read the build directory. */
    static List<String> with(String classPath, String... arguments) {
        return java(List.of("-cp", classPath), Main.class, arguments);
    }

    /** Returns the command line for another main class. */
    static List<String> of(Class<?> main, String... arguments) {
        return java(ClassArchive.options(), main, arguments);
    }

    private static List<String> java(List<String> classOptions, Class<?> main, String... arguments) {
        var all = new ArrayList<>(List.of(
                JAVA, "--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx160m"));
        // PID namespaces share /tmp, and a JVM warns on standard output if its PID's file is in use.
        all.add("-XX:-UsePerfData");
        all.addAll(classOptions);
        all.add(main.getName());
        all.addAll(List.of(arguments));
        return all;
    }
}
