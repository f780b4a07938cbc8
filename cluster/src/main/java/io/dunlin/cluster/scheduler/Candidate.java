package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.TaskText;
import java.util.HashMap;
import java.util.Map;

/** A node during scheduling, with the tasks and reservations that have been counted on it so far. */
final class Candidate {
    private final TaskPlace place;
    private final Map<String, Integer> byService = new HashMap<>();
    private int tasks;
    private long freeMilliCpus;
    private long freeMemory;

    Candidate(TaskPlace place) {
        this.place = place;
        this.freeMilliCpus = place.means().room().milliCpus();
        this.freeMemory = place.means().room().memoryBytes();
    }

    String id() {
        return place.node().id();
    }

    NodeEntry node() {
        return place.node();
    }

    boolean isLost() {
        return place.isLost();
    }

    /** Returns whether the node's tasks must be moved elsewhere. */
    boolean isDrained() {
        return place.node().availability() == Availability.DRAIN
                || place.means().kinds().isEmpty(); // The node is shutting down.
    }

    boolean lacksRunnerFor(String kind) {
        return !place.means().kinds().contains(kind);
    }

    int tasks() {
        return tasks;
    }

    int tasksOf(String service) {
        return byService.getOrDefault(service, 0);
    }

    void add(String service, ServiceTasks wanted) {
        count(service, wanted, 1);
    }

    void remove(String service, ServiceTasks wanted) {
        count(service, wanted, -1);
    }

    /** Counts a task that is shutting down, whose resources are still reserved. */
    void addEnding(ServiceTasks wanted) {
        freeMilliCpus -= wanted.reserved().milliCpus();
        freeMemory -= wanted.reserved().memoryBytes();
    }

    private void count(String service, ServiceTasks wanted, int difference) {
        byService.merge(service, difference, Integer::sum);
        tasks += difference;
        freeMilliCpus -= difference * wanted.reserved().milliCpus();
        freeMemory -= difference * wanted.reserved().memoryBytes();
    }

    /**
     * Returns whether a task that is already on this node can stay. A lack of capacity does not evict a running task.
     */
    boolean canKeep(ServiceTasks wanted) {
        return !place.isLost()
                && !isDrained()
                && place.means().kinds().contains(wanted.kind())
                && wanted.constraints().stream().allMatch(constraint -> constraint.allows(place.node()));
    }

    /** Returns why this node cannot take a new task of the service; empty if it can. */
    String refusal(String service, ServiceTasks wanted) {
        if (place.isLost()) {
            return "lost";
        }
        if (place.isDeaf()) {
            return "unresponsive";
        }
        if (place.node().availability() != Availability.ACTIVE) {
            return "not active";
        }
        if (!place.means().kinds().contains(wanted.kind())) {
            return "unable to run tasks of this kind (" + wanted.kind() + ")";
        }
        if (place.node().level() < ClusterState.OF_SECRETS && TaskText.hasSecrets(wanted.run())) {
            return "on a version that does not support secrets";
        }
        for (Constraint constraint : wanted.constraints()) {
            if (!constraint.allows(place.node())) {
                return "excluded by the constraint " + constraint;
            }
        }
        if (wanted.mostOnNode() > 0 && tasksOf(service) >= wanted.mostOnNode()) {
            return "at the limit of " + wanted.mostOnNode() + " tasks per node";
        }
        if (isShort(freeMilliCpus, wanted.reserved().milliCpus())) {
            return "short of CPU";
        }
        return isShort(freeMemory, wanted.reserved().memoryBytes()) ? "short of memory" : "";
    }

    /**
     * Returns whether a reservation does not fit. The free amount is negative on an overcommitted node, which still
     * accepts tasks that reserve nothing.
     */
    private static boolean isShort(long free, long reserved) {
        return reserved > 0 && free < reserved;
    }
}
