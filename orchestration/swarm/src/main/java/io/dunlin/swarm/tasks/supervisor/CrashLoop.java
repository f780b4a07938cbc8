package io.dunlin.swarm.tasks.supervisor;

import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import java.time.Duration;

/**
 * Detects a crash loop by counting a task's consecutive failures shortly after startup. Managers store only a task's
 * current phase, so a task that keeps crashing would look healthy between crashes. The node therefore reports the
 * failure count together with the phase. Not thread-safe.
 */
public final class CrashLoop {
    /** The uptime after which a task counts as stable rather than crash-looping. */
    private static final Duration STABLE = Duration.ofMinutes(1);

    /**
     * The status message prefix that marks a crash loop. Managers of every version match on this string, so it must not
     * change.
     */
    private static final String PREFIX = "it has failed ";

    private int failures;
    private String lastCause = "";

    CrashLoop() {}

    void failed(Duration ran, String cause) {
        failures = ran.compareTo(STABLE) < 0 ? failures + 1 : 1;
        lastCause = cause;
    }

    /**
     * Returns the status message to report after the task is restarted, which keeps the cause of its last failure. The
     * message is empty if the task has not failed.
     */
    String describe() {
        return switch (failures) {
            case 0 -> "";
            case 1 -> "restarted; last failure: " + lastCause;
            default -> PREFIX + failures + " times in a row; last: " + lastCause;
        };
    }

    /** Returns whether a running task has crashed repeatedly and has not yet run long enough to count as stable. */
    public static boolean isLooping(TaskEntry task, long nowMillis) {
        return task.phase() == TaskPhase.RUNNING
                && task.text().startsWith(PREFIX)
                && nowMillis - task.sinceMillis() < STABLE.toMillis();
    }
}
