package io.dunlin.swarm.scheduler.plan;

import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.UpdatePolicy.FailureAction;
import io.dunlin.swarm.UpdateStatus.State;
import io.dunlin.swarm.service.UpdateProgress;
import io.dunlin.swarm.service.stored.ProgressCodec;
import io.dunlin.swarm.service.stored.Rollouts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Counts the failures of an update's new tasks, and pauses, rolls back or completes the update. */
record UpdateMonitor(ServicePlan plan, TaskInspector inspector) {
    /** The interval at which a task that had already failed when its update was resumed is judged again. */
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(10);

    /** Updates the status of the update. If it must be rolled back, returns the status of that rollback. */
    Optional<UpdateProgress> check() {
        if (plan.desired.isJob()) {
            return Optional.empty();
        }
        long now = plan.round.nowMillis;
        if (plan.progress.isEmpty() && plan.slots.values().stream().anyMatch(this::hasOutdatedTask)) {
            // An outdated task's node has returned, or the update was stored without its progress.
            plan.progress = Optional.of(UpdateProgress.begin(ProgressCodec.isRolledBack(plan.entry), now));
        }
        if (!plan.isUpdating()) {
            return Optional.empty();
        }
        plan.slots.values().stream().filter(this::hasFailed).forEach(slot -> plan.failed.add(slot.key));
        if (plan.isPaused()) {
            return Optional.empty();
        }
        UpdateProgress progress = plan.progress.orElseThrow();
        boolean isRollback = progress.isRollback();
        String subject = isRollback ? "rollback" : "update";
        String failures = plan.failed.size() + " of " + Math.max(plan.failed.size(), plan.slots.size())
                + " tasks failed after their " + subject;
        if (!isTolerable()) {
            if (plan.policy.failureAction() == FailureAction.ROLLBACK
                    && !isRollback
                    && Rollouts.previousRun(plan.entry).isPresent()) {
                return Optional.of(
                        new UpdateProgress(State.ROLLBACK_STARTED, "rolling back, because " + failures, now, 0));
            }
            plan.progress = Optional.of(new UpdateProgress(
                    isRollback ? State.ROLLBACK_PAUSED : State.PAUSED,
                    subject + " paused, because " + failures,
                    progress.startedMillis(),
                    0));
        } else if (isComplete()) {
            plan.progress = Optional.of(new UpdateProgress(
                    isRollback ? State.ROLLBACK_COMPLETED : State.COMPLETED,
                    subject + " completed" + (plan.failed.isEmpty() ? "" : ", although " + failures),
                    progress.startedMillis(),
                    now));
        }
        return Optional.empty();
    }

    /** A global service has no slots on nodes that are down, so it needs one verdict from a node that is up. */
    private boolean isComplete() {
        boolean isUntested = plan.desired.isGlobal()
                && plan.finished.isEmpty()
                && plan.slots.values().stream()
                        .flatMap(slot -> slot.tasks.stream())
                        .noneMatch(inspector::isReachable)
                && plan.round.candidates.values().stream().anyMatch(node -> node.isMeantFor(plan.desired));
        return !isUntested && plan.slots.values().stream().allMatch(this::isDone);
    }

    private boolean isTolerable() {
        return plan.policy.failureAction() == FailureAction.CONTINUE
                || (double) plan.failed.size() / Math.max(1, plan.slots.size()) <= plan.policy.maxFailureRatio();
    }

    private boolean hasOutdatedTask(Slot slot) {
        return plan.outdated(slot).stream().anyMatch(inspector::isReachable);
    }

    private boolean hasFailed(Slot slot) {
        List<TaskEntry> current = plan.current(slot);
        if (current.isEmpty()) {
            // A new task that may run only once was evicted before it could take over from the old one.
            return plan.finished.contains(slot.key) && !plan.succeeded.contains(slot.key) && !slot.isEmpty();
        }
        for (TaskEntry task : current) {
            if (inspector.hasFailed(task)) {
                return true;
            }
            if (task.phase() == TaskPhase.FAILED && !plan.isPaused() && inspector.isOnTrial(task)) {
                plan.round.repeatIn(RECHECK_INTERVAL);
            }
        }
        return false;
    }

    /** Returns whether a slot has its verdict. An unreachable node of a global service is updated when it returns. */
    private boolean isDone(Slot slot) {
        if (plan.desired.isGlobal() && !slot.isEmpty() && slot.tasks.stream().noneMatch(inspector::isReachable)) {
            return true;
        }
        if (!plan.outdated(slot).isEmpty() || slot.isStopping) {
            return false;
        }
        // With start-first, a failed task is not the last word: the slot falls back on its old specification.
        boolean isTolerated = plan.isStopFirst() && plan.failed.contains(slot.key) && !slot.isEmpty();
        return isTolerated
                || plan.finished.contains(slot.key) && slot.tasks.stream().allMatch(this::isOver)
                || slot.tasks.stream().anyMatch(task -> inspector.hasPassed(task, plan.policy.monitor()));
    }

    private boolean isOver(TaskEntry task) {
        return TaskInspector.isFinished(task) || !inspector.isReachable(task);
    }
}
