package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Identifies one of root's processes across restarts of the node. The kernel reuses PIDs, but no two processes of one
 * boot have the same PID and start time (proc_pid_stat(5)).
 *
 * <p>The stored form has one value per line: the PID, {@code startMillis}, the version 2, the boot ID and
 * {@code startTicks}. Versions up to 0.3.0 write and read only the first two lines.
 *
 * @param startMillis the start time on the wall clock, which shifts when the clock is set
 * @param boot the kernel's boot ID, or an empty string if an earlier version stored the identity
 * @param startTicks the start time in clock ticks since the boot
 */
record ProcessIdentity(long pid, long startMillis, String boot, long startTicks) {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final String VERSION = "2";
    private static final long EXITED = -1;

    /** The index of {@code starttime} among the fields that follow the command's name. */
    private static final int START_FIELD = 19;

    /** Returns the identity of a process. If that has exited, the identity matches no process. */
    static ProcessIdentity of(ProcessHandle process) throws IOException {
        long ticks = startTicks(process);
        // The handle detects a reused PID, so the ticks are those of this process if it is still alive.
        return new ProcessIdentity(
                process.pid(),
                startMillis(process),
                Files.readString(BOOT_ID).strip(),
                process.isAlive() ? ticks : EXITED);
    }

    /** Parses the stored form, and returns empty if it is damaged. */
    static Optional<ProcessIdentity> parse(List<String> lines) {
        try {
            long pid = Long.parseLong(lines.get(0));
            long millis = Long.parseLong(lines.get(1));
            return Optional.of(
                    lines.size() == 2
                            ? new ProcessIdentity(pid, millis, "", EXITED)
                            : new ProcessIdentity(pid, millis, lines.get(3), Long.parseLong(lines.get(4))));
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    List<String> lines() {
        return List.of(Long.toString(pid), Long.toString(startMillis), VERSION, boot, Long.toString(startTicks));
    }

    /** Returns whether an earlier version stored this identity, without the boot ID and the start ticks. */
    boolean isLegacy() {
        return boot.isEmpty();
    }

    /** Returns the process, or empty if it has exited. */
    Optional<ProcessHandle> process() throws IOException {
        Optional<ProcessHandle> candidate = candidate();
        if (candidate.isEmpty()) {
            return candidate;
        }
        ProcessIdentity found = of(candidate.get());
        boolean isSame = isLegacy()
                ? found.startMillis == startMillis
                : found.boot.equals(boot) && found.startTicks == startTicks;
        return isSame && found.startTicks != EXITED ? candidate : Optional.empty();
    }

    /** Returns the process that has the PID now, if its real, effective, saved and file system users are all root. */
    Optional<ProcessHandle> candidate() {
        return ProcessHandle.of(pid).filter(process -> read(process, "status").contains("\nUid:\t0\t0\t0\t0\n"));
    }

    private static long startMillis(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }

    private static long startTicks(ProcessHandle process) {
        String stat = read(process, "stat");
        // The command's name may itself contain spaces and parentheses.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        return fields.length > START_FIELD ? Long.parseLong(fields[START_FIELD]) : EXITED;
    }

    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // The process has exited.
        }
    }
}
