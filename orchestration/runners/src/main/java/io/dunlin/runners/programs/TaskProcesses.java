package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds and kills all processes of a task, including those that left its session. The processes are identified by the
 * task's named network namespace and by an inherited environment variable. PIDs and namespace inode numbers are not
 * used, because the kernel reuses them.
 *
 * @param task the task ID
 * @param namespace the name of the task's network namespace (ip-netns(8))
 */
record TaskProcesses(String task, String namespace) {
    /** The maximum number of kill passes. Several are needed because a process may fork during a pass. */
    private static final int MAX_PASSES = 10;

    private static final String VARIABLE = "DUNLIN_TASK_ID";

    /** Returns the environment variable that marks the task's processes, as {@code NAME=VALUE}. */
    private String marker() {
        return VARIABLE + "=" + task;
    }

    static String variable() {
        return VARIABLE;
    }

    /** Sends a signal to a process group, and does nothing if that fails, usually because the group is gone. */
    static void signalGroup(long leader, String signal) {
        try {
            var _ = HostCommand.run("sh", "-c", "kill -s \"$1\" -- \"-$2\"", "sh", signal, Long.toString(leader));
        } catch (IOException e) {
            // Ignored: any process that remains is killed when the task is cleaned up.
        }
    }

    void kill() {
        ProcessHandle.allProcesses().filter(this::belongsToTask).forEach(ProcessHandle::destroyForcibly);
        for (int i = 0; i < MAX_PASSES; i++) {
            List<ProcessHandle> remaining = inNamespace();
            if (remaining.isEmpty()) {
                return;
            }
            remaining.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private List<ProcessHandle> inNamespace() {
        try {
            return HostCommand.run("ip", "netns", "pids", namespace)
                    .lines()
                    .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.strip())).stream())
                    .toList();
        } catch (IOException | NumberFormatException e) {
            // The named network namespace is not visible, for example because the node was restarted in another mount
            // namespace.
            return List.of();
        }
    }

    /**
     * Returns whether the process was started with the environment variable that marks this task (proc(5), environ).
     */
    private boolean belongsToTask(ProcessHandle process) {
        try {
            Path environment = Path.of("/proc", Long.toString(process.pid()), "environ");
            String all = Files.readString(environment, StandardCharsets.ISO_8859_1);
            return List.of(all.split("\0")).contains(marker());
        } catch (IOException e) {
            return false; // the process has already exited
        }
    }
}
