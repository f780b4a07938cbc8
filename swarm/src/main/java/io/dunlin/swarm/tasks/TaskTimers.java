package io.dunlin.swarm.tasks;

import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Measures how long each task has been in its current state, on the leader's monotonic clock. Not thread-safe. */
final class TaskTimers {
    /** The timeout for a node to acknowledge a task assignment or stop request, in nanoseconds. */
    private static final long ACK_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    private final LongSupplier nanoClock;
    private final Map<String, Seen> tasks = new HashMap<>();

    private record Seen(TaskPhase phase, boolean isWanted, String node, long since) {
        boolean isSame(TaskEntry task) {
            return phase == task.phase() && isWanted == task.isWanted();
        }

        /** Returns whether the node has yet to acknowledge the assignment or the stop request. */
        boolean isUnacknowledged() {
            return phase == TaskPhase.ASSIGNED || !isWanted && phase != TaskPhase.ENDING;
        }
    }

    TaskTimers(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    void update(Collection<TaskEntry> now) {
        long time = nanoClock.getAsLong();
        tasks.keySet().retainAll(now.stream().map(TaskEntry::id).collect(Collectors.toSet()));
        for (TaskEntry task : now) {
            Seen before = tasks.get(task.id());
            if (before == null || !before.isSame(task)) {
                tasks.put(task.id(), new Seen(task.phase(), task.isWanted(), task.node(), time));
            }
        }
    }

    /** Returns the IDs of the nodes that have not acknowledged a task assignment or a stop request in time. */
    Set<String> unresponsiveNodes() {
        long time = nanoClock.getAsLong();
        return tasks.values().stream()
                .filter(task -> task.isUnacknowledged() && time - task.since() > ACK_TIMEOUT_NANOS)
                .map(Seen::node)
                .collect(Collectors.toSet());
    }

    /** Returns the uptime of each running task, keyed by task ID. */
    Map<String, Duration> running() {
        long time = nanoClock.getAsLong();
        return tasks.entrySet().stream()
                .filter(task -> task.getValue().phase() == TaskPhase.RUNNING)
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        task -> Duration.ofNanos(time - task.getValue().since())));
    }
}
