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
 * Plans the tasks of one service in two passes. {@link #tidy} runs for all services before {@link #complete} runs for
 * any, because placement must account for the tasks that other services keep.
 */
final class ServicePlan {
    private final String service;
    private final ServiceTasks wanted;
    private final Map<String, Candidate> candidates;
    private final Observed observed;

    /** The service's slots, by slot number, or by node id if the service is global. */
    private final Map<String, Slot> seats = new TreeMap<>();

    final List<TaskEntry> begun = new ArrayList<>();
    final List<String> ended = new ArrayList<>();

    /** The human-readable reason why tasks of the service are pending; empty if none are. */
    String waits = "";

    /** The time until the rolling update can continue, if it waits only for its update delay. */
    Duration again = TaskPlanner.Step.NEVER;

    ServicePlan(
            String service,
            ServiceTasks wanted,
            Map<String, Candidate> candidates,
            Collection<TaskEntry> tasks,
            Observed observed) {
        this.service = service;
        this.wanted = wanted;
        this.candidates = candidates;
        this.observed = observed;
        for (TaskEntry task : tasks) {
            Slot seat = seats.computeIfAbsent(key(task), _ -> new Slot(task.slot()));
            if (task.isWanted()) {
                seat.tasks.add(task);
            } else {
                boolean isEnding = !isLost(task) && !isUnheard(task);
                seat.isEnding |= isEnding;
                if (isEnding) {
                    countOn(task).ifPresent(node -> node.addEnding(wanted));
                }
            }
        }
        seats.values().forEach(Slot::sort);
        seats.values().removeIf(seat -> seat.isEmpty() && !seat.isEnding);
    }

    private String key(TaskEntry task) {
        return wanted.isOnEveryNode() ? task.node() : Integer.toString(task.slot());
    }

    private boolean isLost(TaskEntry task) {
        Candidate candidate = candidates.get(task.node());
        return candidate == null || candidate.isLost();
    }

    /** Returns whether the task's node is overdue in acknowledging its assignment or its stop request. */
    private boolean isUnheard(TaskEntry task) {
        return observed.deaf().contains(task.node())
                && (task.phase() == TaskPhase.ASSIGNED || !task.isWanted() && task.phase() != TaskPhase.ENDING);
    }

    /** Returns whether a task can stay on its node. A completed task is never run again elsewhere. */
    private boolean isWellPlaced(TaskEntry task) {
        Candidate candidate = candidates.get(task.node());
        return task.phase() == TaskPhase.COMPLETE && isCurrent(task)
                || candidate != null && candidate.canKeep(wanted) && !isUnheard(task);
    }

    /** Finds the slot's task that has the current specification and can stay on its node. */
    private Optional<TaskEntry> current(Slot seat) {
        return seat.tasks.stream()
                .filter(this::isCurrent)
                .filter(this::isWellPlaced)
                .findFirst();
    }

    private boolean isCurrent(TaskEntry task) {
        return task.run().equals(wanted.run());
    }

    // ------------------------------------------------------------------ existing tasks

    /**
     * Stops the tasks whose replacement is running, and the surplus ones. The remaining tasks are counted on their
     * nodes.
     */
    void tidy() {
        for (Slot seat : seats.values()) {
            Optional<TaskEntry> kept = current(seat);
            boolean isTaken = kept.filter(TaskEntry::isRunning).isPresent();
            endAll(
                    seat,
                    task -> !task.equals(kept.orElse(null))
                            && (isTaken
                                    || kept.isPresent() && isCurrent(task) && isWellPlaced(task)
                                    || isUseless(task)));
        }
        for (Slot seat : seats.values()) {
            seat.tasks.forEach(task -> countOn(task).ifPresent(node -> node.add(service, wanted)));
        }
        if (!wanted.isOnEveryNode()) {
            endSurplus();
        }
    }

    /**
     * Returns whether a global service's task must stop without a replacement, because its node is no longer eligible.
     * A task on a lost node is kept, because it may still be running.
     */
    private boolean isUseless(TaskEntry task) {
        return wanted.isOnEveryNode() && !isLost(task) && !isWellPlaced(task);
    }

    private interface Choosing {
        boolean isEnded(TaskEntry task);
    }

    private void endAll(Slot seat, Choosing which) {
        for (TaskEntry task : List.copyOf(seat.tasks)) {
            if (which.isEnded(task)) {
                seat.tasks.remove(task);
                seat.isEnding |= !isLost(task);
                ended.add(task.id());
            }
        }
    }

    private Optional<Candidate> countOn(TaskEntry task) {
        return Optional.ofNullable(candidates.get(task.node()));
    }

    private void endSurplus() {
        List<Slot> taken = new ArrayList<>(
                seats.values().stream().filter(seat -> !seat.isEmpty()).toList());
        while (taken.size() > wanted.replicas()) {
            Slot least = taken.stream()
                    .max(Comparator.comparingInt((Slot seat) -> isLost(seat.tasks.getFirst()) ? 1 : 0)
                            .thenComparingInt(seat -> tasksBeside(seat, true))
                            .thenComparingInt(seat -> tasksBeside(seat, false))
                            .thenComparingInt(seat -> seat.slot))
                    .orElseThrow();
            taken.remove(least);
            least.tasks.forEach(task -> countOn(task).ifPresent(node -> node.remove(service, wanted)));
            endAll(least, _ -> true);
        }
    }

    private int tasksBeside(Slot seat, boolean isOfService) {
        return countOn(seat.tasks.getFirst())
                .map(node -> isOfService ? node.tasksOf(service) : node.tasks())
                .orElse(0);
    }

    // ------------------------------------------------------------------ new tasks

    /** Returns whether a task still has an earlier specification. */
    boolean isChanging() {
        return tasks().anyMatch(task -> !isCurrent(task));
    }

    /** Returns whether a task with the current specification has failed. */
    boolean isFailing() {
        return tasks().anyMatch(task -> isCurrent(task) && task.phase() == TaskPhase.FAILED);
    }

    private Stream<TaskEntry> tasks() {
        return seats.values().stream().flatMap(seat -> seat.tasks.stream());
    }

    /** Starts the missing tasks, and advances the rolling update of the outdated ones. */
    void complete(Supplier<String> ids) {
        var choice = new NodeSelector(service, wanted, candidates.values());
        replaceMisplaced(choice, ids);
        if (wanted.isOnEveryNode()) {
            completeNodes(ids);
        } else {
            completeSlots(choice, ids);
        }
        exchange(choice, ids);
    }

    private void completeNodes(Supplier<String> ids) {
        for (Candidate candidate : candidates.values()) {
            if (!seats.containsKey(candidate.id())
                    && candidate.refusal(service, wanted).isEmpty()) {
                candidate.add(service, wanted);
                begin(0, candidate, ids);
            }
        }
    }

    private void completeSlots(NodeSelector choice, Supplier<String> ids) {
        Set<Integer> slots = new HashSet<>();
        seats.values().forEach(seat -> slots.add(seat.slot));
        int missing = wanted.replicas() - seats.size();
        for (int slot = 1; missing > 0; slot++) {
            if (slots.contains(slot)) {
                continue;
            }
            Optional<Candidate> node = choice.take();
            if (node.isEmpty()) {
                waits = missing + " of " + wanted.replicas() + " tasks have no suitable node: " + choice.refusals();
                return;
            }
            begin(slot, node.get(), ids);
            missing--;
        }
    }

    private void begin(int slot, Candidate node, Supplier<String> ids) {
        begun.add(TaskEntry.of(ids.get(), service, slot, node.id(), wanted.run()));
    }

    /**
     * Reschedules the tasks whose nodes are lost, drained or no longer eligible. An old task keeps running until its
     * replacement runs.
     */
    private void replaceMisplaced(NodeSelector choice, Supplier<String> ids) {
        for (Slot seat : seats.values()) {
            if (wanted.isOnEveryNode() || seat.isEmpty() || seat.tasks.stream().anyMatch(this::isWellPlaced)) {
                continue;
            }
            Optional<Candidate> node = choice.take();
            if (node.isPresent()) {
                begin(seat.slot, node.get(), ids);
            } else {
                waits = "task " + seat.slot + " cannot be rescheduled, because no other node is suitable: "
                        + choice.refusals();
                endAll(seat, this::isOnDrainedNode);
            }
        }
    }

    private boolean isOnDrainedNode(TaskEntry task) {
        return countOn(task).filter(Candidate::isDrained).isPresent() && !isLost(task);
    }

    private void exchange(NodeSelector choice, Supplier<String> ids) {
        List<Slot> outdated = seats.values().stream()
                .filter(seat -> !seat.isEmpty()
                        && current(seat).isEmpty()
                        && seat.tasks.stream().anyMatch(this::isWellPlaced))
                .toList();
        if (outdated.isEmpty()) {
            return;
        }
        int atATime = wanted.renewal().atATime();
        long busy = begun.size()
                + seats.values().stream().filter(this::isBeingExchanged).count();
        long free = atATime == 0 ? outdated.size() : atATime - busy;
        for (Slot seat : outdated) {
            if (free <= 0) {
                return;
            }
            boolean isStartFirst = wanted.renewal().isStartFirst();
            if (!isStartFirst) { // Stopping the old tasks first frees their resources.
                seat.tasks.forEach(task -> countOn(task).ifPresent(node -> node.remove(service, wanted)));
            }
            Optional<Candidate> node = wanted.isOnEveryNode() ? sameNode(seat) : choice.take();
            if (node.isEmpty()) {
                waits = "task " + seat.slot + " cannot be updated, because no node is suitable for its replacement: "
                        + choice.refusals();
                if (!isStartFirst) {
                    seat.tasks.forEach(task -> countOn(task).ifPresent(there -> there.add(service, wanted)));
                }
                continue; // The node of another slot may have capacity.
            }
            free--;
            if (isStartFirst) {
                begin(seat.slot, node.get(), ids);
            } else {
                endAll(seat, _ -> true);
            }
        }
    }

    private Optional<Candidate> sameNode(Slot seat) {
        return countOn(seat.tasks.getFirst())
                .filter(node -> node.refusal(service, wanted).isEmpty());
    }

    /** Returns whether a slot's update is still in progress, and so counts against the update parallelism. */
    private boolean isBeingExchanged(Slot seat) {
        if (seat.isEmpty()) {
            return seat.isEnding;
        }
        Optional<TaskEntry> current = current(seat);
        if (current.isEmpty()) {
            return false;
        }
        if (!current.get().isRunning()) {
            return true;
        }
        Duration left = wanted.renewal()
                .pause()
                .minus(observed.running().getOrDefault(current.get().id(), Duration.ZERO));
        if (left.isPositive()) {
            again = Collections.min(List.of(again, left, ServiceTasks.MAX_PAUSE));
        }
        return left.isPositive();
    }
}
