package io.dunlin.swarm.tasks.agent;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Removes what tasks leave behind on this node. It stops the tasks that have no supervisor, and deletes a task's logs
 * when the task leaves its service's history. Confined to the agent's thread.
 */
final class TaskCleaner {
    private static final PrintableLog LOG = PrintableLog.of(TaskCleaner.class);

    private final ReadyRunners runners;
    private final FailureLog failures;
    private final Consumer<String> log;

    /** The kinds of the runners that may have tasks without a supervisor. */
    private final Set<String> unswept = new HashSet<>();

    /** The IDs of the tasks that may have data on this node. */
    private final Set<String> known = new TreeSet<>();

    TaskCleaner(ReadyRunners runners, FailureLog failures, Consumer<String> log) {
        this.runners = runners;
        this.failures = failures;
        this.log = log;
        requestSweep(runners.all());
    }

    void requestSweep(Collection<TaskRunner> some) {
        some.forEach(runner -> unswept.add(runner.kind()));
    }

    /** Returns whether the runner is known to have no running task that lacks a supervisor. */
    boolean isSwept(TaskRunner runner) {
        return !unswept.contains(runner.kind());
    }

    /**
     * Sweeps the ready runners for which a sweep has been requested.
     *
     * @param running the IDs of the tasks to leave alone
     * @param kept the IDs of the tasks whose logs must be kept
     */
    void sweep(Set<String> running, Set<String> kept) {
        for (TaskRunner runner : runners.all()) {
            if (isSwept(runner) || !runners.isReady(runner)) {
                continue;
            }
            String activity = "cannot stop orphaned tasks of kind " + runner.kind();
            var finished = new HashSet<>(kept);
            finished.removeAll(running);
            try {
                runner.sweep(Set.copyOf(running), Set.copyOf(finished));
                unswept.remove(runner.kind());
                failures.clear(activity);
            } catch (IOException | RuntimeException e) {
                failures.raise(activity, e);
            }
        }
    }

    /** Deletes the data of the tasks that were passed to an earlier call, but not to this one. */
    void retain(Set<String> kept) {
        List<String> expired = known.stream().filter(id -> !kept.contains(id)).toList();
        known.addAll(kept);
        for (String task : expired) {
            // A runner that is unavailable is swept when it returns.
            runners.all().stream().filter(runners::isReady).forEach(runner -> forget(runner, task));
            known.remove(task);
        }
    }

    private void forget(TaskRunner runner, String task) {
        try {
            runner.forget(task);
        } catch (IOException | RuntimeException e) {
            LOG.warn(log, "cannot clean up after task " + task + ": " + e.getMessage());
            unswept.add(runner.kind());
        }
    }
}
