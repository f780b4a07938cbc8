package io.dunlin.runners.containers.engine;

import io.dunlin.runners.programs.Processes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A process in a container, for the signals that the engine cannot send. Thread-safe. */
public final class ContainerProcess {
    /** The time that a killed process gets to exit, and its parent to reap it. */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration REAP_TIMEOUT = Duration.ofMillis(500);

    // The indexes of fields in /proc/PID/stat, counted from the one after the command name.
    private static final int STATE = 0;
    private static final int SESSION = 3;

    private final ProcessHandle process;

    private ContainerProcess(ProcessHandle process) {
        this.process = process;
    }

    /**
     * Returns the process with a PID that the engine has reported, or empty if it has exited. Its cgroup must name the
     * container, because the PID may have been reused, or belong to a PID namespace other than the node's.
     */
    public static Optional<ContainerProcess> find(Container container, long pid) {
        return ProcessHandle.of(pid)
                .filter(process -> read(process, "cgroup").contains(container.id()))
                .map(ContainerProcess::new);
    }

    /** Returns one of a process's files in /proc, or an empty string if the process has exited. */
    static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }

    private static String stat(ProcessHandle process, int field) {
        String stat = read(process, "stat");
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        return field < fields.length ? fields[field] : "";
    }

    /** Returns whether the process runs. A zombie does not. */
    public boolean isAlive() {
        return Processes.mayBeAlive(process) && !stat(process, STATE).equals("Z");
    }

    /** Sends SIGTERM, and SIGKILL after the grace period. Returns whether the process has exited. */
    public boolean stop(Duration grace) {
        process.destroy();
        if (!awaitExit(grace) && !Thread.currentThread().isInterrupted()) {
            process.destroyForcibly();
        }
        return awaitExit(EXIT_TIMEOUT);
    }

    private boolean awaitExit(Duration limit) {
        try (var deadline = new Deadline(limit)) {
            while (isAlive()) {
                if (!deadline.pause()) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * Kills the process, its descendants, and the other members of its session. Children are killed first, so that
     * their parents reap them: an orphan would pass to the container's main process, which may never do so.
     */
    void killWithChildren() {
        List<ProcessHandle> all = family();
        try (var deadline = new Deadline(REAP_TIMEOUT)) {
            while (!all.isEmpty()) {
                Set<ProcessHandle> parents =
                        all.stream().flatMap(each -> each.parent().stream()).collect(Collectors.toSet());
                all.stream().filter(each -> !parents.contains(each)).forEach(ProcessHandle::destroyForcibly);
                if (!deadline.pause()) {
                    family().forEach(ProcessHandle::destroyForcibly);
                    return;
                }
                all = family();
            }
        }
    }

    private List<ProcessHandle> family() {
        String session = Long.toString(process.pid());
        Stream<ProcessHandle> members =
                ProcessHandle.allProcesses().filter(each -> stat(each, SESSION).equals(session));
        Stream<ProcessHandle> tree =
                process.isAlive() ? Stream.concat(Stream.of(process), process.descendants()) : Stream.empty();
        return Stream.concat(tree, members)
                .distinct()
                .filter(each -> !stat(each, STATE).equals("Z"))
                .toList();
    }
}
