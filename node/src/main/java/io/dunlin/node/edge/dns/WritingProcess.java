package io.dunlin.node.edge.dns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the process that wrote a file, using a comment line in that file. Other processes use the line to detect
 * that the writer has exited and the file is stale. A PID alone is not enough, because it refers to a different process
 * after a reboot or in another PID namespace (pid_namespaces(7)). If the writer's status cannot be determined, it is
 * assumed to be running. Thread-safe.
 */
final class WritingProcess {
    private static final String PREFIX = "# written by process ";
    private static final String BOOT = " of boot ";
    private static final int MAX_PID_DIGITS = 10;

    private final Path proc;

    /** The result of {@link #pidScope}, which never changes once it has been read. */
    private volatile @Nullable String knownScope;

    /**
     * Describes the current process.
     *
     * @param proc {@code /proc}, except in tests
     */
    WritingProcess(Path proc) {
        this.proc = proc;
    }

    Path proc() {
        return proc;
    }

    /**
     * Returns the comment line that identifies the current process, or an empty string if the PID namespace or boot ID
     * is unavailable.
     */
    String line() {
        String pidScope = pidScope();
        return pidScope == null ? "" : PREFIX + ProcessHandle.current().pid() + pidScope + "\n";
    }

    /**
     * Returns the comment line for a file that outlives the current process. It names an owner in place of the PID
     * namespace, so every version of {@link #hasExited} takes the writer to be running until the host reboots.
     */
    String lineFor(String owner) {
        String pidScope = pidScope();
        String boot = pidScope == null ? "" : pidScope.substring(pidScope.lastIndexOf(BOOT));
        return PREFIX + ProcessHandle.current().pid() + markOf(owner) + boot + "\n";
    }

    /** Returns the content of a file without the PID in its comment line. */
    static String withoutPid(String content) {
        int start = content.indexOf(PREFIX);
        int end = start < 0 ? -1 : content.indexOf(' ', start + PREFIX.length());
        return end < 0 ? content : content.substring(0, start) + content.substring(end);
    }

    /** Returns whether a comment line is from {@link #lineFor} with this owner. */
    static boolean isFor(String line, String owner) {
        return line.startsWith(PREFIX) && line.contains(markOf(owner));
    }

    private static String markOf(String owner) {
        return " for owner " + UUID.nameUUIDFromBytes(owner.getBytes(StandardCharsets.UTF_8));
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
        if (pid.isEmpty()
                || pid.length() > MAX_PID_DIGITS
                || !pid.chars().allMatch(each -> each >= '0' && each <= '9')) {
            return false;
        }
        String boot = pidScope.substring(pidScope.lastIndexOf(' '));
        boolean isSameBoot = rest.endsWith(boot);
        boolean isSameScope = rest.substring(end).equals(pidScope);
        return !isSameBoot || isSameScope && Files.notExists(proc.resolve(pid));
    }

    /** Returns a description of the PID namespace and the boot ID, or null if they are unavailable. */
    private @Nullable String pidScope() {
        if (knownScope != null) {
            return knownScope;
        }
        try {
            Path namespace = Files.readSymbolicLink(proc.resolve("self/ns/pid"));
            String boot = Files.readString(proc.resolve("sys/kernel/random/boot_id"), StandardCharsets.US_ASCII);
            String scope = " in " + namespace + BOOT + boot.strip();
            knownScope = scope;
            return scope;
        } catch (IOException | UnsupportedOperationException e) {
            return null;
        }
    }
}
