package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state files of one task, which let a restarted node find the running program.
 *
 * @param directory the task's own directory
 */
record TaskFiles(Path directory) {
    Path status() {
        return directory.resolve("status");
    }

    Path output() {
        return directory.resolve("output");
    }

    Path hosts() {
        return directory.resolve("hosts");
    }

    Path resolver() {
        return directory.resolve("resolv.conf");
    }

    /**
     * Creates the task's directory. Only root may access it, so no task can read another task's output or create a link
     * in it.
     */
    void create() throws IOException {
        Files.setPosixFilePermissions(Files.createDirectories(directory), PosixFilePermissions.fromString("rwx------"));
    }

    /** Returns the directory that is used as a temporary mount point while the task is launched. */
    Path mountPoint() {
        return directory.resolve("mount");
    }

    void saveProgram(ProcessIdentity started) throws IOException {
        write("started", started);
    }

    void saveLogger(ProcessIdentity started) throws IOException {
        write("logger", started);
    }

    private void write(String name, ProcessIdentity started) throws IOException {
        Path fresh = Files.write(directory.resolve(name + ".new"), started.lines());
        Files.move(fresh, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the identity of the task's most recently started program, or empty if there is none. */
    Optional<ProcessIdentity> started() {
        return read("started");
    }

    /** Returns the identity of the program's {@link OutputLogger} process, or empty if there is none. */
    Optional<ProcessIdentity> logger() {
        return read("logger");
    }

    private Optional<ProcessIdentity> read(String name) {
        try {
            return ProcessIdentity.parse(Files.readAllLines(directory.resolve(name)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the recorded exit code, or {@code defaultCode} if none was recorded because the task was killed. */
    int exitCode(int defaultCode) {
        try {
            return Integer.parseInt(Files.readString(status()).strip());
        } catch (IOException | NumberFormatException e) {
            return defaultCode;
        }
    }

    void deleteProcessState() throws IOException {
        Files.deleteIfExists(directory.resolve("started"));
        Files.deleteIfExists(status());
        Files.deleteIfExists(directory.resolve("logger"));
    }

    void remove() throws IOException {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.deleteIfExists(file);
                }
            }
            Files.deleteIfExists(directory);
        }
    }
}
