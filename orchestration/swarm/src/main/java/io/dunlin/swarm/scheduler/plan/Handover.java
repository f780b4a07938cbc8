package io.dunlin.swarm.scheduler.plan;

import io.dunlin.cluster.state.TaskEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Stops the tasks that another task of the same slot has superseded. */
record Handover(ServicePlan plan, TaskInspector inspector) {
    void apply() {
        for (Slot slot : plan.slots.values()) {
            if (plan.desired.isJob() && !plan.outdated(slot).isEmpty()) {
                plan.stop(slot, task -> !inspector.isCurrent(task)); // A job has no rolling update: it starts over.
                plan.vacated.add(slot.key);
            }
            if (slot.tasks.size() > 1) {
                resolve(slot);
            }
        }
    }

    private void resolve(Slot slot) {
        // The slot falls back only on the healthiest of its outdated specifications.
        plan.outdated(slot).stream()
                .min(inspector.byValue())
                .ifPresent(best -> plan.stop(
                        slot, task -> !inspector.isCurrent(task) && !task.run().equals(best.run())));
        Optional<TaskEntry> current = finishMove(slot, plan.current(slot));
        Optional<TaskEntry> old = finishMove(slot, plan.outdated(slot));
        if (current.isPresent() && old.isPresent()) {
            if (inspector.canStay(current.get()) && isReadyToTakeOver(current.get())) {
                plan.stop(slot, task -> !inspector.isCurrent(task));
            } else if (!inspector.canStay(current.get())) {
                plan.stop(slot, inspector::isCurrent); // The update comes back to this slot, unless it is paused.
            }
        }
        if (plan.isStopFirst()) {
            // Two tasks are reachable after a lost node has returned, or after the order has been changed.
            slot.tasks.stream()
                    .filter(inspector::isReachable)
                    .min(byPlacement())
                    .ifPresent(best -> plan.stop(slot, task -> inspector.isReachable(task) && !task.equals(best)));
        }
    }

    private boolean isReadyToTakeOver(TaskEntry task) {
        return TaskInspector.hasSucceeded(task) || inspector.isSteady(task);
    }

    /** Among tasks with the same specification, stops those that have been replaced. Returns the one that stays. */
    private Optional<TaskEntry> finishMove(Slot slot, List<TaskEntry> tasks) {
        Optional<TaskEntry> best = tasks.stream().min(byPlacement());
        best.ifPresent(
                kept -> plan.stop(slot, task -> tasks.contains(task) && !task.equals(kept) && isReplaced(task, kept)));
        return best;
    }

    /**
     * Returns whether a task can make way. One that only violates a constraint waits for the monitor period, because its
     * replacement may not work on the nodes that the constraint allows.
     */
    private boolean isReplaced(TaskEntry task, TaskEntry replacement) {
        if (inspector.canStay(task) || inspector.isReachable(task) && !inspector.isServing(task)) {
            return true;
        }
        boolean isUrgent = !inspector.isReachable(task) || inspector.isOnDrainedNode(task);
        return inspector.canStay(replacement)
                && (TaskInspector.isFinished(replacement)
                        || (isUrgent ? inspector.isServing(replacement) : inspector.isSteady(replacement)));
    }

    private Comparator<TaskEntry> byPlacement() {
        return Comparator.comparing((TaskEntry task) -> !inspector.canStay(task))
                .thenComparing(inspector.byValue());
    }
}
