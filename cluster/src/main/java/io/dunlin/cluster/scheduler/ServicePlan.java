package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Plans the tasks of one service in two passes. The scheduler first calls {@link #stopObsolete} on all services, and
 * only then calls {@link #startMissing}. This order lets placement account for the tasks that other services keep
 * running.
 */
final class ServicePlan {
    private final String service;
    private final ServiceTasks desired;
    private final Map<String, Candidate> candidates;
    private final Observed observed;

    /** The service's replica slots, keyed by slot number, or by node ID if the service is global. */
    private final Map<String, Slot> slotsByKey = new TreeMap<>();

    final List<TaskEntry> started = new ArrayList<>();
    final List<String> stopped = new ArrayList<>();

    /** The human-readable reason why tasks of the service are pending; empty if none are. */
    String pendingReason = "";

    /** The time until the rolling update can continue, if it is waiting only for its update delay to elapse. */
    Duration nextStepIn = TaskPlanner.Step.NEVER;

    ServicePlan(
            String service,
            ServiceTasks desired,
            Map<String, Candidate> candidates,
            Collection<TaskEntry> tasks,
            Observed observed) {
        this.service = service;
        this.desired = desired;
        this.candidates = candidates;
        this.observed = observed;
        for (TaskEntry task : tasks) {
            Slot taskSlot = slotsByKey.computeIfAbsent(key(task), _ -> new Slot(task.slot()));
            if (task.isWanted()) {
                taskSlot.tasks.add(task);
            } else {
                boolean isStopping = !isLost(task) && !isUnacknowledged(task);
                taskSlot.isStopping |= isStopping;
                if (isStopping) {
                    nodeOf(task).ifPresent(node -> node.addStopping(desired));
                }
            }
        }
        slotsByKey.values().forEach(Slot::sort);
        slotsByKey.values().removeIf(taskSlot -> taskSlot.isEmpty() && !taskSlot.isStopping);
    }

    private String key(TaskEntry task) {
        return desired.isGlobal() ? task.node() : Integer.toString(task.slot());
    }

    private boolean isLost(TaskEntry task) {
        Candidate candidate = candidates.get(task.node());
        return candidate == null || candidate.isLost();
    }

    /** Returns whether the task's assignment or stop request has timed out without an acknowledgment from its node. */
    private boolean isUnacknowledged(TaskEntry task) {
        return observed.unresponsive().contains(task.node())
                && (task.phase() == TaskPhase.ASSIGNED || !task.isWanted() && task.phase() != TaskPhase.ENDING);
    }

    /** Returns whether a task can stay on its node. A completed task is never run again elsewhere. */
    private boolean isWellPlaced(TaskEntry task) {
        Candidate candidate = candidates.get(task.node());
        return task.phase() == TaskPhase.COMPLETE && isCurrent(task)
                || candidate != null && candidate.canKeep(desired) && !isUnacknowledged(task);
    }

    /**
     * Returns the replica slot's current task, if any. A task is current if it is up to date and can stay on its node.
     */
    private Optional<TaskEntry> current(Slot taskSlot) {
        return taskSlot.tasks.stream()
                .filter(this::isCurrent)
                .filter(this::isWellPlaced)
                .findFirst();
    }

    private boolean isCurrent(TaskEntry task) {
        return task.run().equals(desired.run());
    }

    // ------------------------------------------------------------------ existing tasks

    /**
     * Stops surplus tasks, and tasks that have a running replacement. Each remaining task is then added to its node's
     * task count.
     */
    void stopObsolete() {
        for (Slot taskSlot : slotsByKey.values()) {
            Optional<TaskEntry> kept = current(taskSlot);
            boolean isReplaced = kept.filter(TaskEntry::isRunning).isPresent();
            stopAll(
                    taskSlot,
                    task -> !task.equals(kept.orElse(null))
                            && (isReplaced
                                    || kept.isPresent() && isCurrent(task) && isWellPlaced(task)
                                    || isIneligible(task)));
        }
        for (Slot taskSlot : slotsByKey.values()) {
            taskSlot.tasks.forEach(task -> nodeOf(task).ifPresent(node -> node.add(service, desired)));
        }
        if (!desired.isGlobal()) {
            stopSurplus();
        }
    }

    /**
     * Returns whether a global service's task must stop without a replacement, because its node is no longer eligible.
     * A task on a lost node is kept, because it may still be running.
     */
    private boolean isIneligible(TaskEntry task) {
        return desired.isGlobal() && !isLost(task) && !isWellPlaced(task);
    }

    private interface TaskFilter {
        boolean matches(TaskEntry task);
    }

    private void stopAll(Slot taskSlot, TaskFilter filter) {
        for (TaskEntry task : List.copyOf(taskSlot.tasks)) {
            if (filter.matches(task)) {
                taskSlot.tasks.remove(task);
                taskSlot.isStopping |= !isLost(task);
                stopped.add(task.id());
            }
        }
    }

    private Optional<Candidate> nodeOf(TaskEntry task) {
        return Optional.ofNullable(candidates.get(task.node()));
    }

    private void stopSurplus() {
        List<Slot> taken = new ArrayList<>(slotsByKey.values().stream()
                .filter(taskSlot -> !taskSlot.isEmpty())
                .toList());
        while (taken.size() > desired.replicas()) {
            Slot least = taken.stream()
                    .max(Comparator.comparingInt((Slot taskSlot) -> isLost(taskSlot.tasks.getFirst()) ? 1 : 0)
                            .thenComparingInt(taskSlot -> tasksOnSameNode(taskSlot, true))
                            .thenComparingInt(taskSlot -> tasksOnSameNode(taskSlot, false))
                            .thenComparingInt(taskSlot -> taskSlot.number))
                    .orElseThrow();
            taken.remove(least);
            least.tasks.forEach(task -> nodeOf(task).ifPresent(node -> node.remove(service, desired)));
            stopAll(least, _ -> true);
        }
    }

    private int tasksOnSameNode(Slot taskSlot, boolean isOfService) {
        return nodeOf(taskSlot.tasks.getFirst())
                .map(node -> isOfService ? node.tasksOf(service) : node.tasks())
                .orElse(0);
    }

    // ------------------------------------------------------------------ new tasks

    /** Returns whether any task of the service still has an outdated specification. */
    boolean isUpdating() {
        return tasks().anyMatch(task -> !isCurrent(task));
    }

    /** Returns whether a task with the current specification has failed. */
    boolean isFailing() {
        return tasks().anyMatch(task -> isCurrent(task) && task.phase() == TaskPhase.FAILED);
    }

    private Stream<TaskEntry> tasks() {
        return slotsByKey.values().stream().flatMap(taskSlot -> taskSlot.tasks.stream());
    }

    /** Starts missing tasks, and advances the rolling update of outdated tasks. */
    void startMissing(Supplier<String> ids) {
        var selector = new NodeSelector(service, desired, candidates.values());
        replaceMisplaced(selector, ids);
        if (desired.isGlobal()) {
            completeNodes(ids);
        } else {
            completeSlots(selector, ids);
        }
        rollingUpdate(selector, ids);
    }

    private void completeNodes(Supplier<String> ids) {
        for (Candidate candidate : candidates.values()) {
            if (!slotsByKey.containsKey(candidate.id())
                    && candidate.rejectionReason(service, desired).isEmpty()) {
                candidate.add(service, desired);
                start(0, candidate, ids);
            }
        }
    }

    private void completeSlots(NodeSelector selector, Supplier<String> ids) {
        Set<Integer> slots = new HashSet<>();
        slotsByKey.values().forEach(taskSlot -> slots.add(taskSlot.number));
        int missing = desired.replicas() - slotsByKey.size();
        for (int slot = 1; missing > 0; slot++) {
            if (slots.contains(slot)) {
                continue;
            }
            Optional<Candidate> node = selector.select();
            if (node.isEmpty()) {
                pendingReason = missing + " of " + desired.replicas() + " tasks have no suitable node: "
                        + selector.rejectionSummary();
                return;
            }
            start(slot, node.get(), ids);
            missing--;
        }
    }

    private void start(int slot, Candidate node, Supplier<String> ids) {
        started.add(TaskEntry.of(ids.get(), service, slot, node.id(), desired.run()));
    }

    /**
     * Reschedules the tasks on nodes that are lost, drained or no longer eligible. Each old task keeps running until
     * its replacement is running.
     */
    private void replaceMisplaced(NodeSelector selector, Supplier<String> ids) {
        for (Slot taskSlot : slotsByKey.values()) {
            if (desired.isGlobal()
                    || taskSlot.isEmpty()
                    || taskSlot.tasks.stream().anyMatch(this::isWellPlaced)) {
                continue;
            }
            Optional<Candidate> node = selector.select();
            if (node.isPresent()) {
                start(taskSlot.number, node.get(), ids);
            } else {
                pendingReason = "task " + taskSlot.number
                        + " cannot be rescheduled, because no other node is suitable: " + selector.rejectionSummary();
                stopAll(taskSlot, this::isOnDrainedNode);
            }
        }
    }

    private boolean isOnDrainedNode(TaskEntry task) {
        return nodeOf(task).filter(Candidate::isDrained).isPresent() && !isLost(task);
    }

    private void rollingUpdate(NodeSelector selector, Supplier<String> ids) {
        List<Slot> outdated = slotsByKey.values().stream()
                .filter(taskSlot -> !taskSlot.isEmpty()
                        && current(taskSlot).isEmpty()
                        && taskSlot.tasks.stream().anyMatch(this::isWellPlaced))
                .toList();
        if (outdated.isEmpty()) {
            return;
        }
        int parallelism = desired.updateConfig().parallelism();
        long busy = started.size()
                + slotsByKey.values().stream().filter(this::isBeingUpdated).count();
        long free = parallelism == 0 ? outdated.size() : parallelism - busy;
        for (Slot taskSlot : outdated) {
            if (free <= 0) {
                return;
            }
            boolean isStartFirst = desired.updateConfig().isStartFirst();
            if (!isStartFirst) { // Stopping the old tasks first frees their resources.
                taskSlot.tasks.forEach(task -> nodeOf(task).ifPresent(node -> node.remove(service, desired)));
            }
            Optional<Candidate> node = desired.isGlobal() ? sameNode(taskSlot) : selector.select();
            if (node.isEmpty()) {
                pendingReason = "task " + taskSlot.number
                        + " cannot be updated, because no node is suitable for its replacement: "
                        + selector.rejectionSummary();
                if (!isStartFirst) {
                    taskSlot.tasks.forEach(task -> nodeOf(task).ifPresent(there -> there.add(service, desired)));
                }
                continue; // Try the next replica slot, whose node may have capacity.
            }
            free--;
            if (isStartFirst) {
                start(taskSlot.number, node.get(), ids);
            } else {
                stopAll(taskSlot, _ -> true);
            }
        }
    }

    private Optional<Candidate> sameNode(Slot taskSlot) {
        return nodeOf(taskSlot.tasks.getFirst())
                .filter(node -> node.rejectionReason(service, desired).isEmpty());
    }

    /** Returns whether a replica slot is still being updated, and therefore counts against the update parallelism. */
    private boolean isBeingUpdated(Slot taskSlot) {
        if (taskSlot.isEmpty()) {
            return taskSlot.isStopping;
        }
        Optional<TaskEntry> current = current(taskSlot);
        if (current.isEmpty()) {
            return false;
        }
        if (!current.get().isRunning()) {
            return true;
        }
        Duration left = desired.updateConfig()
                .delay()
                .minus(observed.running().getOrDefault(current.get().id(), Duration.ZERO));
        if (left.isPositive()) {
            nextStepIn = Collections.min(List.of(nextStepIn, left, ServiceTasks.MAX_UPDATE_DELAY));
        }
        return left.isPositive();
    }
}
