package io.dunlin.runners.containers.engine;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Ends the monitor processes of Podman's finished exec sessions. Thread-safe.
 *
 * <p>Podman leaves two conmon processes per session for five minutes ({@code exit_command_delay} in
 * containers.conf(5)), so a check that runs every second would accumulate 600 of them. The child only waits before it
 * runs the session's cleanup, and SIGTERM ends that wait.
 */
final class ExecMonitors {
    /** The number of sessions to look for. A session's child may not exist yet when the session is first released. */
    private static final int RECENT = 4;

    private final Deque<String> sessions = new ArrayDeque<>();

    /** Ends the monitors of a session whose result has been read. */
    synchronized void release(String session) {
        sessions.addLast(session);
        if (sessions.size() > RECENT) {
            sessions.removeFirst();
        }
        releaseRecent();
    }

    synchronized void releaseRecent() {
        if (!sessions.isEmpty()) {
            ProcessHandle.allProcesses()
                    .filter(process -> isMonitor(process)
                            && process.parent().filter(this::isMonitor).isPresent())
                    .forEach(ProcessHandle::destroy);
        }
    }

    private boolean isMonitor(ProcessHandle process) {
        return ContainerProcess.read(process, "comm").strip().equals("conmon")
                && sessions.stream().anyMatch(ContainerProcess.read(process, "cmdline")::contains);
    }
}
