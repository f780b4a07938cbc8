package io.dunlin.lb.dns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the process that wrote a file, using a comment line in that file. Other processes use the line to detect
 * that the writer has exited and the file is stale. A PID alone is not enough, because it refers to a different process
 * after a reboot or in another PID namespace (pid_namespaces(7)). If the writer's status cannot be determined, it is
 * assumed to be running.
 *
 * @param proc {@code /proc}, except in tests
 */
record WritingProcess(Path proc) {
    private static final String PREFIX = "# written by process ";

    /**
     * Returns the comment line that identifies the current process, or an empty string if the PID namespace or boot ID
     * is unavailable.
     */
    String line() {
        String pidScope = pidScope();
        return pidScope == null ? "" : PREFIX + ProcessHandle.current().pid() + pidScope + "\n";
    }

    /** Returns whether the process identified by the given comment line has exited. */
    boolean hasExited(String line) {
        String pidScope = pidScope();
        if (pidScope == null || !line.startsWith(PREFIX)) {
            return false;
        }
        String rest = line.substring(PREFIX.length()).strip();
        int end = rest.indexOf(' ');
        String pid = end < 0 ? "" : rest.substring(0, end);
        if (pid.isEmpty() || pid.length() > 10 || !pid.chars().allMatch(each -> each >= '0' && each <= '9')) {
            return false;
        }
        String boot = pidScope.substring(pidScope.lastIndexOf(' '));
        boolean isSameBoot = rest.endsWith(boot);
        boolean isSameScope = rest.substring(end).equals(pidScope);
        return !isSameBoot || isSameScope && Files.notExists(proc.resolve(pid));
    }

    /** Returns a description of the PID namespace and the boot ID, or null if they are unavailable. */
    private @Nullable String pidScope() {
        try {
            Path namespace = Files.readSymbolicLink(proc.resolve("self/ns/pid"));
            String boot = Files.readString(proc.resolve("sys/kernel/random/boot_id"), StandardCharsets.US_ASCII);
            return " in " + namespace + " of boot " + boot.strip();
        } catch (IOException | UnsupportedOperationException e) {
            return null;
        }
    }
}
