package io.dunlin.swarm.scheduler.plan;

import io.dunlin.cluster.state.EncodedTaskSpec;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.scheduler.placement.Candidate;
import io.dunlin.swarm.service.stored.ProgressCodec;
import io.dunlin.swarm.service.stored.Rollouts;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Starts a task in each slot that has none, once the slot's previous task has stopped. */
record EmptySlots(ServicePlan plan, TaskInspector inspector) {
    /** How long a slot {@linkplain ServicePlan#canWaitFor waits} for a node that has shut down. */
    private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(1);

    void fill() {
        int maxConcurrent = plan.desired.replicas().maxConcurrent();
        long free = maxConcurrent == 0
                ? Long.MAX_VALUE
                : maxConcurrent
                        - plan.slots.values().stream().filter(this::isActive).count();
        Set<String> unplaceable = new HashSet<>();
        int missing = 0;
        int heldBack = 0;
        String summary = "";
        for (Slot slot : plan.slots.values()) {
            if (!slot.isEmpty() || slot.isStopping || plan.finished.contains(slot.key)) {
                continue;
            }
            Optional<String> run = specification(slot);
            if (run.isEmpty() || free-- <= 0) {
                continue;
            }
            boolean isRestart = slot.last().isPresent() && !plan.vacated.contains(slot.key);
            if (isRestart && awaitsReturn(slot, slot.last().orElseThrow())) {
                heldBack++;
                plan.pendingSlots.add(slot.number);
                continue;
            }
            Optional<Candidate> node = unplaceable.contains(run.get())
                    ? Optional.empty()
                    : plan.select(slot, run.get(), each -> isRestart || !each.isAwaited());
            if (node.isEmpty()) {
                missing++;
                plan.pendingSlots.add(slot.number);
                if (!plan.desired.isGlobal() && unplaceable.add(run.get())) {
                    summary = plan.rejectionSummary(slot, run.get());
                }
            } else if (node.get().isAwaited()) {
                heldBack++;
                plan.pendingSlots.add(slot.number);
                node.get().add(plan.service, plan.desired);
            } else {
                plan.start(slot, run.get(), node.get());
            }
        }
        if (!summary.isEmpty()) {
            plan.pendingReason = missing + " of " + plan.slots.size() + " tasks have no suitable node: " + summary;
        } else if (heldBack > 0) {
            plan.pendingReason = heldBack + " of " + plan.slots.size() + " tasks wait for the other nodes to come up";
        } else if (plan.pendingReason.isEmpty()) {
            reportAbandoned();
        }
    }

    private boolean awaitsReturn(Slot slot, TaskEntry last) {
        // The absolute value bounds the wait if another node's clock has dated the task's end in the future.
        Duration elapsed = Duration.ofMillis(Math.abs(plan.round.nowMillis - last.sinceMillis()));
        return plan.canWaitFor(slot, last) && !plan.round.hasElapsed(elapsed, RETURN_TIMEOUT);
    }

    /** Explains why a service stays below its desired count although no task is pending. */
    private void reportAbandoned() {
        long abandoned = plan.slots.values().stream()
                .filter(slot -> slot.isEmpty() && !slot.isStopping)
                .filter(slot -> plan.finished.contains(slot.key) && !plan.succeeded.contains(slot.key))
                .count();
        if (abandoned > 0) {
            plan.pendingReason = abandoned + " of " + plan.slots.size()
                    + " tasks have ended, and their restart policy does not replace them: run \"service update --force\"";
        }
    }

    /** Returns whether a slot counts towards a job's limit on concurrent tasks. */
    private boolean isActive(Slot slot) {
        return slot.isStopping
                || slot.tasks.stream().anyMatch(task -> !TaskInspector.isFinished(task) && inspector.isReachable(task));
    }

    /**
     * Returns the specification of a slot's next task; empty if it must wait for a paused update. During an update, a
     * slot whose task was evicted continues with that task's specification until its turn comes.
     */
    private Optional<String> specification(Slot slot) {
        String desired = plan.desired.run();
        if (!plan.isUpdating()) {
            return Optional.of(desired);
        }
        Optional<String> own = slot.last()
                .filter(task -> !plan.vacated.contains(slot.key) && hasEndedDuringUpdate(plan, task))
                .map(TaskEntry::run);
        if (own.filter(desired::equals).isPresent()) {
            return own;
        }
        Optional<String> old = own.or(() -> plan.isPaused() ? beforeUpdate() : Optional.empty());
        if (old.isEmpty()) {
            return Optional.of(desired);
        }
        return old.filter(run -> canRunAgain(plan.round, run))
                .or(() -> plan.isPaused() ? Optional.empty() : Optional.of(desired));
    }

    /** Returns the specification that a paused update is replacing; empty for a rollback, which replaces a bad one. */
    private Optional<String> beforeUpdate() {
        if (ProgressCodec.isRolledBack(plan.entry)) {
            return Optional.empty();
        }
        return plan.slots.values().stream()
                .flatMap(slot -> plan.outdated(slot).stream())
                .min(inspector.byValue())
                .map(TaskEntry::run)
                .or(() -> Rollouts.previousRun(plan.entry));
    }

    /** Returns whether a stopped task was still there when the service's specification was last replaced. */
    static boolean hasEndedDuringUpdate(ServicePlan plan, TaskEntry task) {
        return task.phase() != TaskPhase.ENDED || task.sinceMillis() >= ProgressCodec.changedMillis(plan.entry);
    }

    /** Returns whether an outdated specification may get another task, and its secrets still exist. */
    static boolean canRunAgain(Round round, String run) {
        return !round.isRunOnce(run)
                && EncodedTaskSpec.of(run).secrets().stream()
                        .allMatch(name -> round.state.secrets().named(name).isPresent());
    }
}
