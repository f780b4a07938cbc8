package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.EncodedTaskSpec;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Resources;
import java.util.HashMap;
import java.util.Map;

/**
 * A candidate node for task placement, with the task counts and resource reservations accumulated during the current
 * scheduling pass.
 */
final class Candidate {
    private final NodeInfo info;
    private final Map<String, Integer> byService = new HashMap<>();
    private int tasks;
    private long freeMilliCpus;
    private long freeMemory;

    Candidate(NodeInfo info) {
        this.info = info;
        this.freeMilliCpus = info.capacity().resources().milliCpus();
        this.freeMemory = info.capacity().resources().memoryBytes();
    }

    String id() {
        return info.node().id();
    }

    NodeEntry node() {
        return info.node();
    }

    boolean isLost() {
        return info.isLost();
    }

    /** Returns whether this node is being drained, so that its tasks must be rescheduled on other nodes. */
    boolean isDrained() {
        return info.node().availability() == Availability.DRAIN
                || info.capacity().kinds().isEmpty(); // A node reports no task kinds while it is shutting down.
    }

    /** Returns whether the node has announced its shutdown, by reporting neither task kinds nor resources. */
    private boolean isShutDown() {
        return info.capacity().kinds().isEmpty() && info.capacity().resources().equals(Resources.NONE);
    }

    boolean lacksRunnerFor(String kind) {
        return !info.capacity().kinds().contains(kind);
    }

    /** Returns whether the node is up and accepts tasks, provided that it has a runner for them. */
    boolean isAvailable() {
        return !info.isLost()
                && !info.isUnresponsive()
                && !isShutDown()
                && info.node().availability() == Availability.ACTIVE;
    }

    boolean meetsConstraints(ServiceTasks desired) {
        return desired.constraints().stream().allMatch(constraint -> constraint.allows(info.node()));
    }

    int tasks() {
        return tasks;
    }

    int tasksOf(String service) {
        return byService.getOrDefault(service, 0);
    }

    void add(String service, ServiceTasks desired) {
        count(service, desired, 1);
    }

    void remove(String service, ServiceTasks desired) {
        count(service, desired, -1);
    }

    /** Accounts for a task that is shutting down, whose resources are still reserved. */
    void addStopping(ServiceTasks desired) {
        freeMilliCpus -= desired.reserved().milliCpus();
        freeMemory -= desired.reserved().memoryBytes();
    }

    private void count(String service, ServiceTasks desired, int difference) {
        byService.merge(service, difference, Integer::sum);
        tasks += difference;
        freeMilliCpus -= difference * desired.reserved().milliCpus();
        freeMemory -= difference * desired.reserved().memoryBytes();
    }

    /**
     * Returns whether a task that is already on this node can stay. A lack of capacity does not evict a running task.
     */
    boolean canKeep(ServiceTasks desired) {
        return !info.isLost()
                && !isDrained()
                && info.capacity().kinds().contains(desired.kind())
                && meetsConstraints(desired);
    }

    /** Returns why this node is not eligible for a new task of the service, or an empty string if it is eligible. */
    String rejectionReason(String service, ServiceTasks desired) {
        if (info.isLost()) {
            return "lost";
        }
        if (info.isUnresponsive()) {
            return "unresponsive";
        }
        if (info.node().availability() != Availability.ACTIVE) {
            return "not active";
        }
        for (Constraint constraint : desired.constraints()) {
            if (!constraint.allows(info.node())) {
                return "excluded by the constraint " + constraint;
            }
        }
        if (isShutDown()) {
            return "down or shutting down";
        }
        if (!info.capacity().kinds().contains(desired.kind())) {
            return "unable to run tasks of this kind (" + desired.kind() + ")";
        }
        if (info.node().level() < ClusterState.SECRETS_LEVEL && EncodedTaskSpec.hasSecrets(desired.run())) {
            return "on a version that does not support secrets";
        }
        if (desired.maxPerNode() > 0 && tasksOf(service) >= desired.maxPerNode()) {
            return "at the limit of " + desired.maxPerNode() + " tasks per node";
        }
        if (isInsufficient(freeMilliCpus, desired.reserved().milliCpus())) {
            return "short of CPU";
        }
        return isInsufficient(freeMemory, desired.reserved().memoryBytes()) ? "short of memory" : "";
    }

    /**
     * Returns whether a reservation exceeds the free amount of a resource. The free amount is negative on an
     * overcommitted node, which still accepts tasks without reservations.
     */
    private static boolean isInsufficient(long free, long reserved) {
        return reserved > 0 && free < reserved;
    }
}
