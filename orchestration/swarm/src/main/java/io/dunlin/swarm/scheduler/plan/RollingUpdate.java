package io.dunlin.swarm.scheduler.plan;

import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.swarm.scheduler.placement.Candidate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Replaces outdated tasks, a few slots at a time. A slot counts against the parallelism until its new task has passed
 * its watch period or has failed; {@link UpdateMonitor} decides what a failure means for the update.
 *
 * <p>With the start-first order, this class only starts tasks, and {@link Handover} stops an old task once the new one
 * has run for the monitor period. With stop-first, it only stops tasks, and {@link EmptySlots} starts the new ones. It
 * then {@linkplain ServicePlan#canSpare spares} the last healthy task.
 */
record RollingUpdate(ServicePlan plan, TaskInspector inspector) {
    void advance() {
        if (plan.isPaused() || plan.desired.isJob()) {
            return;
        }
        // Broken tasks go first, because the service loses nothing with them.
        List<Slot> outdated = plan.slots.values().stream()
                .filter(this::isDue)
                .sorted(Comparator.comparing((Slot slot) -> slot.tasks.stream().anyMatch(inspector::isServing))
                        .thenComparing(slot -> !slot.tasks.stream().allMatch(inspector::isCrashLooping)))
                .toList();
        if (outdated.isEmpty()) {
            return;
        }
        long free = plan.policy.parallelism() == 0
                ? outdated.size()
                : plan.policy.parallelism()
                        - plan.slots.values().stream().filter(this::isBusy).count();
        for (int i = 0; i < outdated.size() && free > 0; i++) {
            if (update(outdated.get(i))) {
                free--;
            }
        }
    }

    /** Returns whether a slot waits for its update. A task that has to move does so first, unless it may not. */
    private boolean isDue(Slot slot) {
        return plan.current(slot).isEmpty()
                && !plan.finished.contains(slot.key)
                && slot.tasks.stream().anyMatch(task -> inspector.canStay(task) || inspector.isRunOnce(task))
                && slot.tasks.stream()
                        .noneMatch(task -> inspector
                                .node(task)
                                .filter(node -> node.isAway() && !node.isLost())
                                .isPresent());
    }

    private boolean isBusy(Slot slot) {
        if (slot.isEmpty()) {
            return slot.isStopping
                    && (plan.vacated.contains(slot.key)
                            || slot.last().filter(inspector::isCurrent).isPresent());
        }
        for (TaskEntry task : plan.current(slot)) {
            if (plan.failed.contains(slot.key) || inspector.hasFailed(task)) {
                return !plan.round.hasElapsed(plan.round.observed(task).age(), plan.policy.delay());
            }
            if (inspector.isOnTrial(task)) {
                return true;
            }
        }
        return false;
    }

    /** Begins to update a slot. Returns false if it has to wait. */
    private boolean update(Slot slot) {
        String run = plan.desired.run();
        boolean isStopFirst = plan.isStopFirst();
        if (isStopFirst) { // Stopping the old tasks first frees their resources.
            slot.tasks.forEach(task -> plan.count(task, false));
        }
        Optional<Candidate> node = plan.select(slot, run);
        if (node.isEmpty()) {
            plan.pendingReason = "task " + slot.number
                    + " cannot be updated, because no node is suitable for its replacement: "
                    + plan.rejectionSummary(slot, run);
        }
        if (isStopFirst) {
            slot.tasks.forEach(task -> plan.count(task, true));
        }
        if (node.isEmpty()) {
            return false;
        }
        if (!isStopFirst) {
            plan.start(slot, run, node.get());
            return true;
        }
        if (!slot.tasks.stream().allMatch(this::isExpendable) && !plan.canSpare(slot)) {
            if (!plan.hasOther(slot, task -> inspector.isServing(task) && !inspector.isCrashLooping(task))) {
                plan.pendingReason = "task " + slot.number + " is not updated, because it is the last healthy task:"
                        + " repair the other tasks, or use --update-order start-first or --update-parallelism 0";
            }
            return false;
        }
        plan.stop(slot, _ -> true);
        plan.vacated.add(slot.key);
        node.get().add(plan.service, plan.desired); // Keeps the capacity from the rest of this step.
        return true;
    }

    /**
     * Returns whether an outdated task can be replaced even if no other task is healthy. Once new tasks have failed, one
     * that is merely starting or restarting may be the service's best hope.
     */
    private boolean isExpendable(TaskEntry task) {
        if (TaskInspector.isFinished(task) || inspector.isCrashLooping(task) || !inspector.isReachable(task)) {
            return true;
        }
        return !inspector.isServing(task) && plan.failed.isEmpty();
    }
}
