package io.dunlin.runners.programs;

import io.dunlin.common.host.OwnFiles;
import io.dunlin.common.host.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The state files of one task, which let a restarted node find the running program.
 *
 * @param directory the task's own directory
 */
record TaskFiles(Path directory) {
    /** The form of the IDs that managers give to tasks. */
    private static final Pattern ID = Pattern.compile("[0-9a-z]{25}");

    private static final Pattern NAMES = Pattern.compile(
            "(started|logger)(\\.new)?|status|output(\\.\\d+)?|hosts|resolv\\.conf|nsswitch\\.conf|mount");

    /** Returns the IDs of the tasks that have a directory in {@code tasks}. Anything else in it belongs to a user. */
    static List<String> tasksIn(Path tasks) throws IOException {
        if (!Files.isDirectory(tasks)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(tasks)) {
            return entries.filter(each -> Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS))
                    .map(each -> each.getFileName().toString())
                    .filter(ID.asMatchPredicate())
                    .toList();
        }
    }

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
        PrivateFiles.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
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
        new OwnFiles(directory, NAMES.asMatchPredicate()).delete();
    }
}
