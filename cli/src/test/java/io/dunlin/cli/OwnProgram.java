package io.dunlin.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes the command lines that run {@code overlay-node} in a process of its own, as small as several beside each other have to be. */
public final class OwnProgram {
    private OwnProgram() {}

    public static List<String> command(String... arguments) {
        return with(System.getProperty("java.class.path"), arguments);
    }

    /** Does the same for a user who reads the classes elsewhere. */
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
