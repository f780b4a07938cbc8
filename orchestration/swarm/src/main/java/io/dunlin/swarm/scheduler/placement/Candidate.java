package io.dunlin.swarm.scheduler.placement;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.swarm.scheduler.Observed;
import io.dunlin.swarm.scheduler.TaskKinds;
import io.dunlin.swarm.service.Constraint;
import io.dunlin.swarm.service.DesiredTasks;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A candidate node for task placement, with the task counts and resource reservations accumulated during the current
 * scheduling pass.
 */
public final class Candidate {
    private final ClusterState state;
    private final NodeEntry node;
    private final NodeCapacity capacity;
    private final boolean isLost;
    private final boolean isSuspected;
    private final boolean isUnresponsive;
    private final boolean isAwaited;
    private final Map<String, Integer> byService = new HashMap<>();
    private int tasks;
    private long freeMilliCpus;
    private long freeMemory;

    private Candidate(ClusterState state, NodeEntry node, NodeCapacity capacity, Observed observed) {
        this.node = node;
        this.capacity = capacity;
        this.state = state;
        this.isAwaited = observed.awaited().contains(node.id());
        this.isLost = !isAwaited && observed.lost().contains(node.id());
        this.isSuspected = !isAwaited && observed.suspected().contains(node.id());
        this.isUnresponsive =
                !isAwaited && !isSuspected && observed.unresponsive().contains(node.id());
        this.freeMilliCpus = capacity.resources().milliCpus();
        this.freeMemory = capacity.resources().memoryBytes();
    }

    /** Returns the nodes that have reported their capacity, keyed and ordered by ID, so that plans are repeatable. */
    public static Map<String, Candidate> all(ClusterState state, Observed observed) {
        var candidates = new LinkedHashMap<String, Candidate>();
        for (NodeEntry node : state.nodes()) {
            NodeCapacity capacity = state.capacities().get(node.id());
            if (capacity != null) {
                candidates.put(node.id(), new Candidate(state, node, capacity, observed));
            }
        }
        return candidates;
    }

    public String id() {
        return node.id();
    }

    /** Returns the value of a node attribute, such as {@code node.labels.zone}; empty if it is not set. */
    String attribute(String key) {
        return Constraint.valueOf(state, node, key);
    }

    /** Returns whether both gossip and the managers consider the node down. A node that is merely slow is not lost. */
    public boolean isLost() {
        return isLost;
    }

    /** Returns whether the node fails to acknowledge its task assignments. */
    public boolean isUnresponsive() {
        return isUnresponsive;
    }

    /** Returns whether the node has yet to come up after a restart of the whole cluster. */
    public boolean isAwaited() {
        return isAwaited;
    }

    /** Returns whether the node is expected back soon. It keeps its tasks, but they serve no requests until then. */
    public boolean isAway() {
        return isAwaited || isSuspected || capacity.kinds().contains(TaskKinds.RESTARTING);
    }

    /** Returns whether this node is being drained, so that its tasks must be rescheduled on other nodes. */
    public boolean isDrained() {
        return node.availability() == Availability.DRAIN || isShutDown();
    }

    /** Returns whether the node has announced its shutdown, and is not expected back. */
    public boolean isShutDown() {
        return !isAwaited && TaskKinds.isShutDown(capacity);
    }

    /** Returns whether the node has shut down without having been drained or paused, and so will probably return. */
    public boolean mayReturn() {
        return isShutDown() && node.availability() == Availability.ACTIVE;
    }

    /** Returns whether the node cannot write its files, so that it cannot start a task. */
    public boolean cannotStore() {
        return capacity.kinds().contains(TaskKinds.CANNOT_STORE);
    }

    public boolean lacksRunnerFor(String kind) {
        return !capacity.kinds().contains(kind);
    }

    /** Returns whether the node is up and accepts tasks, provided that it has a runner for them. */
    boolean isAvailable() {
        return !isLost && !isUnresponsive && !isShutDown() && !isAway() && node.availability() == Availability.ACTIVE;
    }

    /** Returns whether a global service should run on this node, even if the node is down at the moment. */
    public boolean isMeantFor(DesiredTasks desired) {
        return node.availability() == Availability.ACTIVE
                && meetsConstraints(desired)
                && (TaskKinds.isShutDown(capacity) || !lacksRunnerFor(desired.kind()));
    }

    public boolean meetsConstraints(DesiredTasks desired) {
        return violatedConstraint(desired).isEmpty();
    }

    private Optional<Constraint> violatedConstraint(DesiredTasks desired) {
        for (Constraint constraint : desired.constraints()) {
            if (!constraint.allows(state, node)) {
                return Optional.of(constraint);
            }
        }
        return Optional.empty();
    }

    public int tasks() {
        return tasks;
    }

    public int tasksOf(String service) {
        return byService.getOrDefault(service, 0);
    }

    public void add(String service, DesiredTasks desired) {
        count(service, desired, 1);
    }

    public void remove(String service, DesiredTasks desired) {
        count(service, desired, -1);
    }

    /** Accounts for a task that is shutting down, whose resources are still reserved. */
    public void addStopping(DesiredTasks desired) {
        freeMilliCpus -= desired.reserved().milliCpus();
        freeMemory -= desired.reserved().memoryBytes();
    }

    private void count(String service, DesiredTasks desired, int difference) {
        byService.merge(service, difference, Integer::sum);
        tasks += difference;
        freeMilliCpus -= difference * desired.reserved().milliCpus();
        freeMemory -= difference * desired.reserved().memoryBytes();
    }

    /**
     * Returns why this node is not eligible for a new task, or an empty string if it is eligible. An awaited node is
     * assumed to come back with the runner and the resources that the task needs.
     */
    public String rejectionReason(Requirements task) {
        DesiredTasks desired = task.desired();
        if (isLost || isSuspected) {
            return "lost";
        }
        if (isUnresponsive) {
            return "unresponsive";
        }
        if (node.availability() != Availability.ACTIVE) {
            return "not active";
        }
        Optional<Constraint> violated = violatedConstraint(desired);
        if (violated.isPresent()) {
            return "excluded by the constraint " + violated.get();
        }
        if (isShutDown()) {
            return "down or shutting down";
        }
        if (!isAwaited && isAway()) {
            return "restarting";
        }
        if (!isAwaited && cannotStore()) {
            return "unable to write to the state directory";
        }
        boolean isCapacityKnown = !TaskKinds.isShutDown(capacity);
        if (isCapacityKnown && lacksRunnerFor(task.kind())) {
            return "unable to run tasks of this kind (" + task.kind() + ")";
        }
        int mostOnNode = desired.replicas().mostOnNode();
        if (mostOnNode > 0 && tasksOf(task.service()) >= mostOnNode) {
            return "at the limit of " + mostOnNode + " tasks per node";
        }
        if (isHostPortTaken(task)) {
            return "using the host-mode port for another service";
        }
        if (!isCapacityKnown) {
            return "";
        }
        if (isInsufficient(freeMilliCpus, desired.reserved().milliCpus())) {
            return "short of CPU";
        }
        return isInsufficient(freeMemory, desired.reserved().memoryBytes()) ? "short of memory" : "";
    }

    /** The counts include the tasks that the current scheduling pass has placed here. */
    private boolean isHostPortTaken(Requirements task) {
        return !task.rivals().isEmpty()
                && (task.occupied().contains(id()) || task.rivals().stream().anyMatch(rival -> tasksOf(rival) > 0));
    }

    /**
     * Returns whether a reservation exceeds the free amount of a resource. The free amount is negative on an
     * overcommitted node, which still accepts tasks without reservations.
     */
    private static boolean isInsufficient(long free, long reserved) {
        return reserved > 0 && free < reserved;
    }
}
