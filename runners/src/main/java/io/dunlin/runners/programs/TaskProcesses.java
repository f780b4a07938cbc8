package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * All processes that a task has started, also those that left its session. They are told by the task's namespace, as long as that has its name, and by a variable that they inherit: numbers of
 * processes and of namespaces are given out again.
 *
 * @param task its id
 * @param namespace the name of its namespace (ip-netns(8))
 */
record TaskProcesses(String task, String namespace) {
    /** A process may start others while it is looked at. */
    private static final int LOOKS = 10;

    private static final String VARIABLE = "DUNLIN_TASK_ID";

    /** Returns the variable, as {@code NAME=VALUE}. */
    private String mark() {
        return VARIABLE + "=" + task;
    }

    static String variable() {
        return VARIABLE;
    }

    void kill() {
        ProcessHandle.allProcesses().filter(this::isOfTask).forEach(ProcessHandle::destroyForcibly);
        for (int i = 0; i < LOOKS; i++) {
            List<ProcessHandle> left = inNamespace();
            if (left.isEmpty()) {
                return;
            }
            left.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private List<ProcessHandle> inNamespace() {
        try {
            return HostCommand.run("ip", "netns", "pids", namespace)
                    .lines()
                    .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.strip())).stream())
                    .toList();
        } catch (IOException | NumberFormatException e) {
            return List.of(); // it has no name here: whoever started the node sees no earlier ones
        }
    }

    /** A process shows the environment that it began with (proc(5), environ). */
    private boolean isOfTask(ProcessHandle process) {
        try {
            Path environment = Path.of("/proc", Long.toString(process.pid()), "environ");
            String all = Files.readString(environment, StandardCharsets.ISO_8859_1);
            return List.of(all.split("\0")).contains(mark());
        } catch (IOException e) {
            return false; // it has ended meanwhile
        }
    }
}
