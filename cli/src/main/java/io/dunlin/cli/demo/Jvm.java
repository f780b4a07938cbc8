package io.dunlin.cli.demo;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Builds command lines that start another JVM with the same JDK and flags as this process. */
public final class Jvm {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private Jvm() {}

    /** Returns the command line that runs {@code overlay-node} with the given arguments. */
    static List<String> overlayNode(String... arguments) {
        return command(
                isJar()
                        ? List.of("-jar", codeLocation().toString())
                        : List.of("-cp", classPath(), "io.dunlin.cli.Main"),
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

    /** Removes the flags that were copied from this process, so that the JVM runs like any application's. */
    static List<String> withDefaultFlags(List<String> java) {
        return java.stream().filter(word -> !isCopied(word)).toList();
    }

    private static boolean isCopied(String flag) {
        return flag.startsWith("-X") || flag.startsWith("--enable-native-access");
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
                .filter(Jvm::isCopied)
                .forEach(command::add);
        command.addAll(what);
        command.addAll(List.of(arguments));
        return command;
    }

    private static boolean isJar() {
        return codeLocation().toString().endsWith(".jar");
    }

    private static String classPath() {
        return isJar()
                ? codeLocation().toString()
                : System.getProperty("java.class.path", "") + File.pathSeparator + codeLocation();
    }

    /** Returns the jar or the class directory that this program runs from. */
    public static Path codeLocation() {
        try {
            var source = Objects.requireNonNull(
                    Jvm.class.getProtectionDomain().getCodeSource(),
                    "the location of the program's classes is unknown");
            return Path.of(source.getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("the location of the program's classes is not a valid URI", e);
        }
    }
}
