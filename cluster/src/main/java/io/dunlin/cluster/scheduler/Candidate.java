package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.TaskText;
import java.util.HashMap;
import java.util.Map;

/** A node while tasks are placed, with those that it has by then. */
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

    /** Whether somebody wants it empty. */
    boolean isDrained() {
        return place.node().availability() == Availability.DRAIN
                || place.means().kinds().isEmpty(); // it is about to stop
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

    /** Counts a task that is being ended: its room is not free yet. */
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

    /** Whether a task that is here can stay. Less room than it reserved does not end it: it runs. */
    boolean canKeep(ServiceTasks wanted) {
        return !place.isLost()
                && !isDrained()
                && place.means().kinds().contains(wanted.kind())
                && wanted.constraints().stream().allMatch(constraint -> constraint.allows(place.node()));
    }

    /** Why no task can come here; empty: one can. */
    String refusal(String service, ServiceTasks wanted) {
        if (place.isLost()) {
            return "lost";
        }
        if (place.isDeaf()) {
            return "not doing what managers tell it";
        }
        if (place.node().availability() != Availability.ACTIVE) {
            return "not active";
        }
        if (!place.means().kinds().contains(wanted.kind())) {
            return "not able to run its kind of tasks (" + wanted.kind() + ")";
        }
        if (place.node().level() < ClusterState.OF_SECRETS && TaskText.hasSecrets(wanted.run())) {
            return "of a version without secrets";
        }
        for (Constraint constraint : wanted.constraints()) {
            if (!constraint.allows(place.node())) {
                return "not " + constraint;
            }
        }
        if (wanted.mostOnNode() > 0 && tasksOf(service) >= wanted.mostOnNode()) {
            return "with " + wanted.mostOnNode() + " tasks of it already";
        }
        if (isShort(freeMilliCpus, wanted.reserved().milliCpus())) {
            return "without that much processor time";
        }
        return isShort(freeMemory, wanted.reserved().memoryBytes()) ? "without that much memory" : "";
    }

    /** Less than nothing is free where tasks stay that reserve more than there is. Who reserves nothing comes all the same. */
    private static boolean isShort(long free, long reserved) {
        return reserved > 0 && free < reserved;
    }
}
