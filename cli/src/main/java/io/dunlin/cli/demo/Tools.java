package io.dunlin.cli.demo;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the system's programs. It looks in {@code PATH} and then in the standard directories, because an ordinary user's
 * {@code PATH} often lacks {@code /usr/sbin}, where iproute2 is.
 */
public final class Tools {
    private static final List<String> STANDARD =
            List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");

    private Tools() {}

    static boolean has(String program) {
        return find(program, System.getenv()).isPresent();
    }

    /** Returns the program's path, or its name if it is missing, so that starting it reports that. */
    public static String locate(String program) {
        return find(program, System.getenv()).orElse(program);
    }

    /** Says that a program was not found, and where it was looked for. */
    static String notFound(String program) {
        return program + " is neither in PATH nor in a standard directory such as /usr/sbin";
    }

    /** Lets a process, and the programs that it starts in turn, be found wherever {@link #has} finds them. */
    static ProcessBuilder searchingEverywhere(ProcessBuilder process) {
        Map<String, String> environment = process.environment();
        var command = new ArrayList<>(process.command());
        if (!command.getFirst().contains(File.separator)) { // The JDK would search only this JVM's own PATH.
            find(command.getFirst(), environment).ifPresent(path -> command.set(0, path));
        }
        environment.put("PATH", String.join(File.pathSeparator, directories(environment)));
        return process.command(command);
    }

    private static Optional<String> find(String program, Map<String, String> environment) {
        return directories(environment).stream()
                .map(directory -> directory + File.separator + program)
                .filter(Tools::isProgram)
                .findFirst();
    }

    private static boolean isProgram(String file) {
        try {
            return Files.isRegularFile(Path.of(file)) && Files.isExecutable(Path.of(file));
        } catch (InvalidPathException e) {
            return false; // The locale's charset cannot represent this entry of PATH.
        }
    }

    private static List<String> directories(Map<String, String> environment) {
        return Stream.concat(
                        Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator, -1)),
                        STANDARD.stream())
                .filter(directory -> !directory.isEmpty())
                .distinct()
                .toList();
    }
}
