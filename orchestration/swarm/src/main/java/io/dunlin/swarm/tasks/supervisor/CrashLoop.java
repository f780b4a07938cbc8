package io.dunlin.swarm.tasks.supervisor;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskResult;
import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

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

    /**
     * Returns a test for running tasks that have crashed repeatedly and have not yet run long enough to count as stable.
     * A task that replaces such a task continues its loop, because its new node only counts from the move on.
     */
    public static Predicate<TaskEntry> looping(ClusterState state, long nowMillis) {
        // The new node reports a loop after two failures, each of which takes less than the stable time.
        Set<Replica> moved = state.history().stream()
                .filter(task -> task.result() == TaskResult.FAILED
                        && task.details().failures() > 1
                        && task.slot() != 0
                        && nowMillis - task.sinceMillis() < 2 * STABLE.toMillis())
                .map(Replica::of)
                .collect(Collectors.toSet());
        return task -> task.phase() == TaskPhase.RUNNING
                && nowMillis - task.sinceMillis() < STABLE.toMillis()
                && (task.text().startsWith(PREFIX) || moved.contains(Replica.of(task)));
    }

    private record Replica(String service, int slot, String run) {
        static Replica of(TaskEntry task) {
            return new Replica(task.service(), task.slot(), task.run());
        }
    }
}
