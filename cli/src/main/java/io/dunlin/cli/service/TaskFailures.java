package io.dunlin.cli.service;

import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.reply.TasksReply.Task;
import io.dunlin.swarm.SwarmTask.State;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Counts the failures of a service's up-to-date tasks while a command waits. Failures are counted per slot, because a
 * task that keeps failing is replaced by one on another node. Not thread-safe.
 */
final class TaskFailures {
    private record Slot(int failures, String lastError) {}

    private final SortedMap<String, Slot> slots = new TreeMap<>();
    private Map<String, Task> previous = Map.of();
    private boolean isBaseline;

    /**
     * Creates a counter.
     *
     * @param skipsFirstSnapshot whether the failures in the first snapshot happened before the command
     */
    TaskFailures(boolean skipsFirstSnapshot) {
        isBaseline = skipsFirstSnapshot;
    }

    void observe(TasksReply reply) {
        var current = new HashMap<String, Task>();
        // The history is read after the current tasks, so its entry wins if a task is in both.
        Stream.concat(reply.tasks().stream(), reply.history().stream()).forEach(task -> current.put(task.id(), task));
        for (Task task : current.values()) {
            int added = isBaseline || !task.upToDate() ? 0 : newFailures(task);
            if (added > 0) {
                slots.merge(
                        task.name(),
                        new Slot(added, task.why()),
                        (before, more) -> new Slot(
                                before.failures() + more.failures(),
                                more.lastError().isEmpty() ? before.lastError() : more.lastError()));
            }
        }
        previous = current;
        isBaseline = false;
    }

    private int newFailures(Task task) {
        Task before = previous.get(task.id());
        if (task.failures() > 0) {
            return task.failures() - (before == null ? 0 : before.failures());
        }
        // A task can also fail without a counted exit, which shows only as a change of state.
        return task.is(State.FAILED) && (before == null || !before.is(State.FAILED)) ? 1 : 0;
    }

    /** Describes a slot that has failed at least the given number of times, if there is one. */
    Optional<String> reaching(int limit) {
        return slots.entrySet().stream()
                .filter(slot -> slot.getValue().failures() >= limit)
                .findFirst()
                .map(slot -> describe(slot.getKey(), slot.getValue()));
    }

    private static String describe(String task, Slot slot) {
        return "task " + task + " has failed" + (slot.failures() == 1 ? "" : " " + slot.failures() + " times")
                + (slot.lastError().isEmpty() ? "" : ": " + slot.lastError());
    }
}
