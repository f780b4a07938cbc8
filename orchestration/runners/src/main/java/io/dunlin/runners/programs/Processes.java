package io.dunlin.runners.programs;

import java.nio.file.Files;
import java.nio.file.Path;

/** Tells whether processes are alive, even while this JVM has no file descriptor left. */
public final class Processes {
    private Processes() {}

    /**
     * Returns false only if the process has certainly exited. The JDK opens a file in {@code /proc} to find out, and takes
     * any failure for an exit, also in {@link ProcessHandle#onExit} for a process that is not its child.
     */
    public static boolean mayBeAlive(ProcessHandle process) {
        // Handles are equal only if their start times are, so a reused PID does not count.
        return ProcessHandle.of(process.pid())
                .map(process::equals)
                .orElseGet(() -> Files.exists(Path.of("/proc", Long.toString(process.pid()))));
    }
}
