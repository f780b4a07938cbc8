package io.dunlin.cli.demo;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Builds command lines that start another JVM with the same JDK and flags as this process. */
final class Jvm {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private Jvm() {}

    /** Returns the command line that runs {@code overlay-node} with the given arguments. */
    static List<String> overlayNode(String... arguments) {
        return command(
                isJar() ? List.of("-jar", codeLocation()) : List.of("-cp", classPath(), "io.dunlin.cli.Main"),
                arguments);
    }

    /**
     * Adds the flag that limits JIT compilation to C1, for lightly loaded JVMs. The demo starts five nodes and their
     * web servers at once, and C2 compilation for all of them would take half a minute on two CPUs.
     */
    static List<String> withC1Only(List<String> java) {
        var command = new ArrayList<>(java);
        command.add(1, "-XX:TieredStopAtLevel=1");
        return command;
    }

    /** Returns the command line that runs a main class of this package. */
    static List<String> program(Class<?> program, String... arguments) {
        return command(List.of("-cp", classPath(), program.getName()), arguments);
    }

    /** Returns the command line that runs the main class of a JDK module. */
    static List<String> module(String module, String... arguments) {
        return command(List.of("-m", module), arguments);
    }

    private static List<String> command(List<String> what, String... arguments) {
        var command = new ArrayList<String>();
        command.add(JAVA);
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("-X") || flag.startsWith("--enable-native-access"))
                .forEach(command::add);
        command.addAll(what);
        command.addAll(List.of(arguments));
        return command;
    }

    private static boolean isJar() {
        return codeLocation().endsWith(".jar");
    }

    private static String classPath() {
        return isJar()
                ? codeLocation()
                : System.getProperty("java.class.path", "") + File.pathSeparator + codeLocation();
    }

    private static String codeLocation() {
        try {
            var source = Objects.requireNonNull(
                    Jvm.class.getProtectionDomain().getCodeSource(),
                    "the location of the program's classes is unknown");
            return Path.of(source.getLocation().toURI()).toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException("the location of the program's classes is not a valid URI", e);
        }
    }
}
