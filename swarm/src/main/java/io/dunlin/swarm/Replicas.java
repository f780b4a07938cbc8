package io.dunlin.swarm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The scheduling settings of a service: its replica count, placement rules and rolling update policy. Immutable; each
 * setter returns a modified copy. This is a class rather than a record so that settings can be added compatibly.
 */
public final class Replicas {
    private static final int ON_EVERY_NODE = -1;

    private final int count;
    private final List<String> constraints;
    private final List<String> spread;
    private final double reservedCpus;
    private final long reservedMemory;
    private final int mostOnNode;
    private final Exchange exchange;

    /**
     * The rolling update policy, which controls how tasks are replaced when their specification changes.
     *
     * @param atATime the number of tasks to update in parallel, or 0 to update all at once
     * @param pause how long a new task must run before the next task is updated
     * @param isStartFirst whether the new task starts before the old task stops
     * @param isTakenBack whether the service is rolled back if a new task fails; otherwise the update is paused
     */
    public record Exchange(int atATime, Duration pause, boolean isStartFirst, boolean isTakenBack) {
        /** Updates one task at a time, and stops the old task before starting the new one. */
        public static final Exchange DEFAULT = new Exchange(1, Duration.ZERO, false, false);

        public Exchange {
            if (atATime < 0 || pause.isNegative()) {
                throw new IllegalArgumentException(
                        atATime < 0
                                ? "the update parallelism must not be negative: " + atATime
                                : "the update delay must not be negative: " + pause);
            }
        }
    }

    private Replicas(
            int count,
            List<String> constraints,
            List<String> spread,
            double reservedCpus,
            long reservedMemory,
            int mostOnNode,
            Exchange exchange) {
        this.count = count;
        this.constraints = List.copyOf(constraints);
        this.spread = List.copyOf(spread);
        this.reservedCpus = reservedCpus;
        this.reservedMemory = reservedMemory;
        this.mostOnNode = mostOnNode;
        this.exchange = exchange;
    }

    /**
     * Returns the settings for a replicated service with the given number of replicas. Its tasks can be scheduled on
     * any node with free capacity.
     */
    public static Replicas of(int count) {
        return new Replicas(0, List.of(), List.of(), 0, 0, 0, Exchange.DEFAULT).count(count);
    }

    /** Returns the settings of a global service, which runs one task on every node. */
    public static Replicas onEveryNode() {
        return new Replicas(ON_EVERY_NODE, List.of(), List.of(), 0, 0, 0, Exchange.DEFAULT);
    }

    /** Sets the number of replicas. */
    public Replicas count(int other) {
        if (other < 0 || isOnEveryNode()) {
            throw new IllegalArgumentException(
                    isOnEveryNode()
                            ? "cannot set the replica count of a global service, which runs on every node"
                            : "the replica count must not be negative: " + other);
        }
        return new Replicas(other, constraints, spread, reservedCpus, reservedMemory, mostOnNode, exchange);
    }

    /**
     * Adds a placement constraint, such as {@code node.role==worker}, {@code node.hostname!=host1} or
     * {@code node.labels.zone==a}.
     */
    public Replicas constraint(String condition) {
        var all = new ArrayList<>(constraints);
        all.add(condition);
        return new Replicas(count, all, spread, reservedCpus, reservedMemory, mostOnNode, exchange);
    }

    /**
     * Removes a placement constraint.
     *
     * @throws IllegalArgumentException if there is no such constraint
     */
    public Replicas noConstraint(String condition) {
        var all = new ArrayList<>(constraints);
        boolean wasRemoved =
                all.removeIf(each -> withoutWhitespace(each).equalsIgnoreCase(withoutWhitespace(condition)));
        if (!wasRemoved) {
            throw new IllegalArgumentException(
                    "there is no constraint \"" + condition + "\": the current constraints are " + constraints);
        }
        return new Replicas(count, all, spread, reservedCpus, reservedMemory, mostOnNode, exchange);
    }

    private static String withoutWhitespace(String condition) {
        return condition.replaceAll("\\s", "");
    }

    /**
     * Adds a placement preference on a node attribute, such as {@code node.labels.zone}. Tasks are first spread evenly
     * across the attribute's values, and then across the nodes that have the same value.
     */
    public Replicas spread(String key) {
        var all = new ArrayList<>(spread);
        all.add(key);
        return new Replicas(count, constraints, all, reservedCpus, reservedMemory, mostOnNode, exchange);
    }

    /**
     * Reserves CPUs and memory for each task. A task is scheduled only on a node with that much unreserved capacity.
     */
    public Replicas reserve(double cpus, long memoryBytes) {
        if (!(cpus >= 0) || memoryBytes < 0) {
            throw new IllegalArgumentException(
                    "reservations must not be negative: " + cpus + " CPUs, " + memoryBytes + " bytes");
        }
        return new Replicas(count, constraints, spread, cpus, memoryBytes, mostOnNode, exchange);
    }

    /** Sets the maximum number of tasks per node; 0 means unlimited. */
    public Replicas mostOnNode(int most) {
        if (most < 0) {
            throw new IllegalArgumentException("the maximum number of tasks per node must not be negative: " + most);
        }
        return new Replicas(count, constraints, spread, reservedCpus, reservedMemory, most, exchange);
    }

    /** Sets the rolling update policy. */
    public Replicas exchange(Exchange other) {
        return new Replicas(count, constraints, spread, reservedCpus, reservedMemory, mostOnNode, other);
    }

    /** Returns whether the service is global, with one task on every node. */
    public boolean isOnEveryNode() {
        return count == ON_EVERY_NODE;
    }

    /** Returns the number of replicas, or 0 if the service {@linkplain #isOnEveryNode() runs on every node}. */
    public int count() {
        return Math.max(0, count);
    }

    public List<String> constraints() {
        return constraints;
    }

    public List<String> spread() {
        return spread;
    }

    public double reservedCpus() {
        return reservedCpus;
    }

    /** Returns the memory reserved for each task, in bytes. */
    public long reservedMemory() {
        return reservedMemory;
    }

    /** Returns the maximum number of tasks per node, or 0 if it is unlimited. */
    public int mostOnNode() {
        return mostOnNode;
    }

    /** Returns the rolling update policy. */
    public Exchange exchange() {
        return exchange;
    }

    @Override
    public String toString() {
        return (isOnEveryNode() ? "one on every node" : count + " replicas") + ", constraints " + constraints
                + ", spread over " + spread;
    }
}
