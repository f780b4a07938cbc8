package io.dunlin.swarm.scheduler.plan;

import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.swarm.scheduler.placement.Candidate;
import io.dunlin.swarm.scheduler.placement.Requirements;
import io.dunlin.swarm.service.ServiceProgress.SlotSet;
import io.dunlin.swarm.service.stored.ProgressCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Decides which slots a service has, and stops the tasks of the others. */
record Scaling(ServicePlan plan) {
    void apply() {
        if (plan.desired.isGlobal()) {
            onePerNode();
        } else {
            onePerReplica();
        }
    }

    /** Gives each eligible node a slot. A task on an unreachable node is kept, because it may still be running. */
    private void onePerNode() {
        TaskInspector inspector = plan.inspector;
        for (Slot slot : plan.slots.values()) {
            plan.stop(slot, task -> inspector.isReachable(task) && !inspector.canStay(task));
        }
        Requirements requirements = plan.requirements(plan.desired.run());
        var eligible = new HashSet<String>();
        for (Candidate node : plan.round.candidates.values()) {
            if (!node.isAwaited() && node.rejectionReason(requirements).isEmpty()) {
                eligible.add(plan.slot(node.id()).key);
            }
        }
        // The resources of a task that is being updated are still reserved, so its node may not look eligible.
        plan.slots
                .values()
                .removeIf(slot -> slot.isEmpty()
                        && !eligible.contains(slot.key)
                        && !(slot.isStopping && plan.vacated.contains(slot.key)));
    }

    /**
     * Keeps as many numbered slots as there are replicas. A slot keeps its number while it is empty, so that its next
     * task continues its last one.
     */
    private void onePerReplica() {
        int replicas = plan.desired.replicas().count();
        Set<String> keys = ProgressCodec.slots(plan.entry, SlotSet.SLOTS);
        keys.addAll(plan.finished);
        plan.slots.values().stream().filter(slot -> !slot.isEmpty()).forEach(slot -> keys.add(slot.key));
        for (int number = 1; keys.size() < replicas; number++) {
            keys.add(Integer.toString(number));
        }
        var kept = new ArrayList<>(keys.stream().map(plan::slot).toList());
        while (kept.size() > replicas) {
            Slot surplus = kept.stream().max(byDispensability()).orElseThrow();
            kept.remove(surplus);
            keys.remove(surplus.key);
            plan.stop(surplus, _ -> true);
            plan.vacated.add(surplus.key);
            List.of(plan.finished, plan.succeeded, plan.failed).forEach(set -> set.remove(surplus.key));
        }
        plan.slots.keySet().retainAll(keys);
        boolean hasGaps = !kept.isEmpty() && kept.getLast().number != replicas;
        plan.recorded.put(SlotSet.SLOTS, hasGaps ? keys : Set.of());
    }

    /** Orders slots so that the last is the least healthy, on the busiest node, with the highest number. */
    private Comparator<Slot> byDispensability() {
        Comparator<Slot> byNumber = Comparator.comparingInt(slot -> slot.number);
        return plan.desired.isJob()
                ? byNumber
                : Comparator.comparingInt(this::leastDefect)
                        .thenComparingInt(slot -> tasksOnSameNode(slot, true))
                        .thenComparingInt(slot -> tasksOnSameNode(slot, false))
                        .thenComparing(byNumber);
    }

    private int leastDefect(Slot slot) {
        return slot.tasks.stream().mapToInt(this::defect).min().orElse(Integer.MAX_VALUE);
    }

    private int defect(TaskEntry task) {
        if (!plan.inspector.isReachable(task)) {
            return 4;
        }
        if (plan.inspector.isCrashLooping(task) || plan.inspector.hasFailed(task)) {
            return 3;
        }
        if (!plan.isUpdating() || plan.inspector.isSteady(task)) {
            return plan.inspector.isServing(task) ? 0 : 1;
        }
        return plan.inspector.isCurrent(task) ? 2 : 1;
    }

    private int tasksOnSameNode(Slot slot, boolean isOfService) {
        return slot.tasks.stream()
                .findFirst()
                .flatMap(plan.inspector::node)
                .map(node -> isOfService ? node.tasksOf(plan.service) : node.tasks())
                .orElse(0);
    }
}
