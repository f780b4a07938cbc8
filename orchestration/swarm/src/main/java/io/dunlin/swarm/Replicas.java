package io.dunlin.swarm;

import io.dunlin.common.text.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The scheduling settings of a service: its replica count, placement rules and rolling update policy. Immutable; each
 * setter returns a modified copy. This is a class rather than a record so that settings can be added compatibly.
 */
public final class Replicas {
    /** The settings, which are never modified after this object has been constructed. */
    private final Settings settings;

    /** How many tasks a service has, and whether they run to completion. */
    public enum Mode {
        /** Keeps a given number of tasks running. */
        REPLICATED,
        /** Keeps one task running on every eligible node. */
        GLOBAL,
        /** Runs tasks until a given number of them have exited with code 0. */
        REPLICATED_JOB,
        /** Runs a task on every eligible node until it has exited with code 0. */
        GLOBAL_JOB;

        /** Returns the name used on the command line, such as {@code replicated-job}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private static final class Settings implements Cloneable {
        Mode mode = Mode.REPLICATED;
        int count;
        int maxConcurrent;
        List<String> constraints = List.of();
        List<String> spread = List.of();
        double reservedCpus;
        long reservedMemory;
        int mostOnNode;
        UpdatePolicy update = UpdatePolicy.DEFAULT;

        @Nullable
        UpdatePolicy rollback;

        Settings copy() {
            try {
                return (Settings) clone();
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }

    private Replicas(Settings settings) {
        this.settings = settings;
    }

    private static Replicas in(Mode mode) {
        return new Replicas(new Settings()).with(copy -> copy.mode = mode);
    }

    private Replicas with(Consumer<Settings> change) {
        Settings copy = settings.copy();
        change.accept(copy);
        return new Replicas(copy);
    }

    /**
     * Returns the settings for a replicated service with the given number of replicas. Its tasks can be scheduled on
     * any node with free capacity.
     */
    public static Replicas of(int count) {
        return in(Mode.REPLICATED).count(count);
    }

    /** Returns the settings of a global service, which runs one task on every node. */
    public static Replicas onEveryNode() {
        return in(Mode.GLOBAL);
    }

    /** Returns the settings of a job that is finished when the given number of tasks have exited with code 0. */
    public static Replicas job(int completions) {
        return in(Mode.REPLICATED_JOB).count(completions);
    }

    /** Returns the settings of a job that runs one task to completion on every node. */
    public static Replicas globalJob() {
        return in(Mode.GLOBAL_JOB);
    }

    /** Sets how many tasks of a {@linkplain #job replicated job} run at a time; 0 means all. */
    public Replicas maxConcurrent(int other) {
        if (other < 0 || other > 0 && mode() != Mode.REPLICATED_JOB) {
            throw new IllegalArgumentException(
                    other < 0
                            ? "the maximum number of concurrent tasks must not be negative: " + other
                            : "the maximum number of concurrent tasks applies only to a replicated job, not to a "
                                    + mode().text() + " service");
        }
        return with(copy -> copy.maxConcurrent = other);
    }

    /** Sets the number of replicas. */
    public Replicas count(int other) {
        if (other < 0 || isOnEveryNode()) {
            throw new IllegalArgumentException(
                    isOnEveryNode()
                            ? "cannot set the replica count of a global service, which runs on every node"
                            : "the replica count must not be negative: " + other);
        }
        return with(copy -> copy.count = other);
    }

    /**
     * Adds a placement constraint, such as {@code node.role==worker}, {@code node.hostname!=host1} or
     * {@code node.labels.zone==a}.
     */
    public Replicas constraint(String condition) {
        var all = new ArrayList<>(constraints());
        all.add(condition);
        return with(copy -> copy.constraints = List.copyOf(all));
    }

    /**
     * Removes a placement constraint.
     *
     * @throws IllegalArgumentException if there is no such constraint
     */
    public Replicas noConstraint(String condition) {
        var all = new ArrayList<>(constraints());
        boolean wasRemoved =
                all.removeIf(each -> withoutWhitespace(each).equalsIgnoreCase(withoutWhitespace(condition)));
        if (!wasRemoved) {
            throw new IllegalArgumentException("there is no constraint \"" + Excerpt.of(condition)
                    + "\": the current constraints are " + constraints());
        }
        return with(copy -> copy.constraints = List.copyOf(all));
    }

    private static String withoutWhitespace(String condition) {
        return condition.replaceAll("\\s", "");
    }

    /**
     * Adds a placement preference on a node attribute, such as {@code node.labels.zone}. Tasks are first spread evenly
     * across the attribute's values, and then across the nodes that have the same value.
     */
    public Replicas spread(String key) {
        var all = new ArrayList<>(spread());
        all.add(key);
        return with(copy -> copy.spread = List.copyOf(all));
    }

    /**
     * Reserves CPUs and memory for each task. A task is scheduled only on a node with that much unreserved capacity.
     */
    public Replicas reserve(double cpus, long memoryBytes) {
        if (!(cpus >= 0) || memoryBytes < 0) {
            throw new IllegalArgumentException(
                    "reservations must not be negative: " + cpus + " CPUs, " + memoryBytes + " bytes");
        }
        return with(copy -> {
            copy.reservedCpus = cpus;
            copy.reservedMemory = memoryBytes;
        });
    }

    /** Sets the maximum number of tasks per node; 0 means unlimited. */
    public Replicas mostOnNode(int most) {
        if (most < 0) {
            throw new IllegalArgumentException("the maximum number of tasks per node must not be negative: " + most);
        }
        return with(copy -> copy.mostOnNode = most);
    }

    /** Sets the rolling update policy. */
    public Replicas update(UpdatePolicy other) {
        return with(copy -> copy.update = other);
    }

    /** Sets the policy for rollbacks, both manual and automatic. */
    public Replicas rollback(UpdatePolicy other) {
        if (other.failureAction() == UpdatePolicy.FailureAction.ROLLBACK) {
            throw new IllegalArgumentException(
                    "a failed rollback cannot be rolled back: expected the failure action pause or continue");
        }
        return with(copy -> copy.rollback = other);
    }

    public Mode mode() {
        return settings.mode;
    }

    /** Returns whether the tasks run to completion. */
    public boolean isJob() {
        return mode() == Mode.REPLICATED_JOB || mode() == Mode.GLOBAL_JOB;
    }

    /** Returns how many tasks of a replicated job run at a time, or 0 for all. */
    public int maxConcurrent() {
        return settings.maxConcurrent;
    }

    /** Returns whether the service is global, with one task on every node. */
    public boolean isOnEveryNode() {
        return mode() == Mode.GLOBAL || mode() == Mode.GLOBAL_JOB;
    }

    /** Returns the number of replicas, or 0 if the service {@linkplain #isOnEveryNode() runs on every node}. */
    public int count() {
        return settings.count;
    }

    public List<String> constraints() {
        return settings.constraints;
    }

    public List<String> spread() {
        return settings.spread;
    }

    public double reservedCpus() {
        return settings.reservedCpus;
    }

    /** Returns the memory reserved for each task, in bytes. */
    public long reservedMemory() {
        return settings.reservedMemory;
    }

    /** Returns the maximum number of tasks per node, or 0 if it is unlimited. */
    public int mostOnNode() {
        return settings.mostOnNode;
    }

    /** Returns the rolling update policy. */
    public UpdatePolicy update() {
        return settings.update;
    }

    /** Returns whether rollbacks have their own policy. */
    public boolean hasRollbackPolicy() {
        return settings.rollback != null;
    }

    /** Returns the policy for rollbacks. Unless one has been set, they follow the update policy. */
    public UpdatePolicy rollback() {
        if (settings.rollback != null) {
            return settings.rollback;
        }
        return update().failureAction() == UpdatePolicy.FailureAction.ROLLBACK
                ? update().failureAction(UpdatePolicy.FailureAction.PAUSE)
                : update();
    }

    @Override
    public String toString() {
        return (isOnEveryNode() ? "one on every node" : count() + " replicas") + ", constraints " + constraints()
                + ", spread over " + spread();
    }
}
