package io.dunlin.swarm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * How many tasks a service has, on which nodes, and how they make way for those that run something newer. Immutable; each method returns a changed copy. No record, so that it can grow.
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
     * How tasks make way for those that run something newer.
     *
     * @param atATime how many at the same time; 0: all
     * @param pause for how long a new task has to run before the next one follows
     * @param isStartFirst whether the new task runs before the old one ends
     * @param isTakenBack whether the service goes back to what it ran before once a new task fails. Otherwise the exchange stands still there
     */
    public record Exchange(int atATime, Duration pause, boolean isStartFirst, boolean isTakenBack) {
        /** One after the other, the old one first. */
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

    /** So many tasks, wherever there is room. */
    public static Replicas of(int count) {
        return new Replicas(0, List.of(), List.of(), 0, 0, 0, Exchange.DEFAULT).count(count);
    }

    /** One task on each node. */
    public static Replicas onEveryNode() {
        return new Replicas(ON_EVERY_NODE, List.of(), List.of(), 0, 0, 0, Exchange.DEFAULT);
    }

    /** Another number of tasks, with everything else as it was. */
    public Replicas count(int other) {
        if (other < 0 || isOnEveryNode()) {
            throw new IllegalArgumentException(
                    isOnEveryNode()
                            ? "a service that runs on every node has no number of replicas"
                            : other + " replicas: there cannot be less than none");
        }
        return new Replicas(other, constraints, spread, reservedCpus, reservedMemory, mostOnNode, exchange);
    }

    /** Adds a condition on nodes, such as {@code node.role==worker}, {@code node.hostname!=host1} or {@code node.labels.zone==a}. */
    public Replicas constraint(String condition) {
        var all = new ArrayList<>(constraints);
        all.add(condition);
        return new Replicas(count, all, spread, reservedCpus, reservedMemory, mostOnNode, exchange);
    }

    /**
     * Leaves out a condition.
     *
     * @throws IllegalArgumentException if there is no such condition
     */
    public Replicas noConstraint(String condition) {
        var all = new ArrayList<>(constraints);
        boolean wasThere = all.removeIf(each -> plain(each).equalsIgnoreCase(plain(condition)));
        if (!wasThere) {
            throw new IllegalArgumentException(
                    "there is no constraint \"" + condition + "\": there are " + constraints);
        }
        return new Replicas(count, all, spread, reservedCpus, reservedMemory, mostOnNode, exchange);
    }

    private static String plain(String condition) {
        return condition.replaceAll("\\s", "");
    }

    /** Spreads the tasks over the values of this first, such as {@code node.labels.zone}, and then over nodes. */
    public Replicas spread(String key) {
        var all = new ArrayList<>(spread);
        all.add(key);
        return new Replicas(count, constraints, all, reservedCpus, reservedMemory, mostOnNode, exchange);
    }

    /** Keeps so much of a node for each task. It comes to no node that has less left. */
    public Replicas reserve(double cpus, long memoryBytes) {
        if (!(cpus >= 0) || memoryBytes < 0) {
            throw new IllegalArgumentException(
                    cpus + " processors and " + memoryBytes + " bytes: neither can be less than nothing");
        }
        return new Replicas(count, constraints, spread, cpus, memoryBytes, mostOnNode, exchange);
    }

    /** Puts no more tasks on one node; 0: any number. */
    public Replicas mostOnNode(int most) {
        if (most < 0) {
            throw new IllegalArgumentException(most + " tasks on a node: there cannot be less than none");
        }
        return new Replicas(count, constraints, spread, reservedCpus, reservedMemory, most, exchange);
    }

    public Replicas exchange(Exchange other) {
        return new Replicas(count, constraints, spread, reservedCpus, reservedMemory, mostOnNode, other);
    }

    public boolean isOnEveryNode() {
        return count == ON_EVERY_NODE;
    }

    /** How many tasks; 0 if it {@linkplain #isOnEveryNode() runs on every node}. */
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

    /** In bytes. */
    public long reservedMemory() {
        return reservedMemory;
    }

    public int mostOnNode() {
        return mostOnNode;
    }

    public Exchange exchange() {
        return exchange;
    }

    @Override
    public String toString() {
        return (isOnEveryNode() ? "one on every node" : count + " replicas") + ", constraints " + constraints
                + ", spread over " + spread;
    }
}
