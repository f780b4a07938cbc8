package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files that a node keeps of one task, so that it finds the program again after it was killed.
 *
 * @param directory of this task alone
 */
record TaskFiles(Path directory) {
    Path status() {
        return directory.resolve("status");
    }

    Path output() {
        return directory.resolve("output");
    }

    /**
     * A program that was started.
     *
     * @param startMillis when, as the system tells it: a process that has the same number later started at another time
     */
    record Started(long pid, long startMillis) {
        static Started of(ProcessHandle process) {
            return new Started(process.pid(), startMillis(process));
        }

        /** Returns the process; empty if it has ended. */
        Optional<ProcessHandle> process() {
            return ProcessHandle.of(pid).filter(there -> startMillis(there) == startMillis);
        }

        private static long startMillis(ProcessHandle process) {
            return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
        }
    }

    /** Creates the directory. Only root may enter it, so no task can read another's output or plant a link there. */
    void create() throws IOException {
        Files.setPosixFilePermissions(Files.createDirectories(directory), PosixFilePermissions.fromString("rwx------"));
    }

    /** An empty directory that the helpers may mount on. */
    Path mountPoint() {
        return directory.resolve("mount");
    }

    void keep(Started started) throws IOException {
        write("started", started);
    }

    void keepLogger(Started started) throws IOException {
        write("logger", started);
    }

    private void write(String name, Started started) throws IOException {
        Path fresh = Files.write(
                directory.resolve(name + ".new"),
                List.of(Long.toString(started.pid()), Long.toString(started.startMillis())));
        Files.move(fresh, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the program that was started last; empty: there was none. */
    Optional<Started> started() {
        return read("started");
    }

    /** Returns the program's {@link OutputLogger}; empty if version 0.2.0 started the program. */
    Optional<Started> logger() {
        return read("logger");
    }

    private Optional<Started> read(String name) {
        try {
            List<String> lines = Files.readAllLines(directory.resolve(name));
            return Optional.of(new Started(Long.parseLong(lines.get(0)), Long.parseLong(lines.get(1))));
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    /** Returns the exit code that a program has left; {@code otherwise}: it has left none, as it was killed. */
    int exitCode(int otherwise) {
        try {
            return Integer.parseInt(Files.readString(status()).strip());
        } catch (IOException | NumberFormatException e) {
            return otherwise;
        }
    }

    void forgetProgram() throws IOException {
        Files.deleteIfExists(status());
        Files.deleteIfExists(directory.resolve("started"));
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
