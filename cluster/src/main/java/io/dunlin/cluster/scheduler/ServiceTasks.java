package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.ServiceEntry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The desired state of a service's tasks: their specification, number, placement and update policy. It is stored in the
 * service's {@linkplain ServiceEntry#settings() settings}.
 *
 * @param run the encoded task specification, which is opaque to the scheduler
 * @param kind the kind of task, which a node must {@linkplain io.dunlin.cluster.state.NodeCapacity#kinds() support}
 * @param replicas the number of tasks; {@link #GLOBAL} for a global service, which runs one task on each
 *     eligible node
 * @param constraints the placement constraints, all of which a node must satisfy
 * @param spread the placement preferences, such as {@code node.labels.zone}: tasks are spread over the values of the
 *     first key, and within each value over those of the next
 * @param reserved the resources that each task reserves
 * @param maxPerNode the maximum number of tasks per node; 0 means unlimited
 */
public record ServiceTasks(
        String run,
        String kind,
        int replicas,
        List<Constraint> constraints,
        List<String> spread,
        Resources reserved,
        int maxPerNode,
        UpdateConfig updateConfig) {
    public static final int GLOBAL = -1;

    /**
     * The maximum number of replicas: more than a real swarm needs, but few enough that a typo cannot exhaust the
     * managers' memory.
     */
    public static final int MAX_REPLICAS = 10_000;

    /**
     * The maximum update delay. If an earlier release accepted a longer delay, the scheduler waits in steps of this
     * length.
     */
    public static final Duration MAX_UPDATE_DELAY = Duration.ofDays(365);

    /**
     * The maximum total length of the task specifications across all replicas, in characters. Managers store a copy of
     * the specification with each task.
     */
    private static final int MAX_TOTAL_SPEC_LENGTH = 16 << 20;

    private static final String REPLICAS = "tasks.replicas";
    private static final String CONSTRAINTS = "tasks.constraints";
    private static final String SPREAD = "tasks.spread";
    private static final String CPUS = "tasks.milliCpus";
    private static final String MEMORY = "tasks.memoryBytes";
    private static final String MAX_PER_NODE = "tasks.mostOnNode";
    private static final String PARALLELISM = "renewal.atATime";
    private static final String DELAY = "renewal.pauseMillis";
    private static final String START_FIRST = "renewal.isStartFirst";
    private static final String ROLLBACK_ON_FAILURE = "renewal.isTakenBack";

    /** The settings key that marks a service as automatically rolled back, which happens at most once per update. */
    private static final String ROLLED_BACK = "renewal.wentBack";

    private static final String CHANGED = "run.changedMillis";

    /**
     * The monitoring period, measured from the start of a rolling update. A task failure within this period triggers a
     * rollback, even if all tasks have already been replaced.
     */
    private static final long MONITOR_MILLIS = Duration.ofMinutes(1).toMillis();

    /**
     * The rolling update policy of a service.
     *
     * @param parallelism the number of tasks that are updated at the same time; 0 means all
     * @param delay the update delay: how long a new task must run before the next one is updated
     * @param isStartFirst whether the new task starts before the old one stops
     * @param isRollbackOnFailure whether the service is rolled back when a new task fails; otherwise the update pauses
     */
    public record UpdateConfig(int parallelism, Duration delay, boolean isStartFirst, boolean isRollbackOnFailure) {
        public static final UpdateConfig DEFAULT = new UpdateConfig(1, Duration.ZERO, false, false);

        public UpdateConfig {
            if (parallelism < 0 || delay.isNegative()) {
                throw new IllegalArgumentException(
                        "the update parallelism and delay must not be negative: " + parallelism + ", " + delay);
            }
        }
    }

    public ServiceTasks {
        if (replicas < GLOBAL || replicas > MAX_REPLICAS || maxPerNode < 0) {
            throw new IllegalArgumentException("invalid replica count " + replicas + " or per-node limit " + maxPerNode
                    + ": expected 0 to " + MAX_REPLICAS + " replicas and a non-negative limit");
        }
        if ((long) run.length() * Math.max(1, replicas) > MAX_TOTAL_SPEC_LENGTH) {
            throw new IllegalArgumentException("the task specification has " + run.length()
                    + " characters, and is stored for " + replicas + " replicas: the maximum total is "
                    + MAX_TOTAL_SPEC_LENGTH
                    + ". Pass large settings to tasks in files");
        }
        constraints = List.copyOf(constraints);
        spread = spread.stream().map(Constraint::parseKey).toList();
    }

    /** Returns the desired state of a replicated service without constraints or reservations. */
    public static ServiceTasks of(String kind, String run, int replicas) {
        return new ServiceTasks(run, kind, replicas, List.of(), List.of(), Resources.NONE, 0, UpdateConfig.DEFAULT);
    }

    private ServiceTasks run(String other) {
        return new ServiceTasks(other, kind, replicas, constraints, spread, reserved, maxPerNode, updateConfig);
    }

    public boolean isGlobal() {
        return replicas == GLOBAL;
    }

    // ------------------------------------------------------------------ settings

    /**
     * Reads the settings of a service that {@linkplain ServiceEntry#hasTasks() has tasks}.
     *
     * @throws IllegalArgumentException if they cannot be read
     */
    public static ServiceTasks of(ServiceEntry service) {
        return read(service.settings());
    }

    /**
     * Returns the maximum number of tasks that a service can have in a swarm with the given number of nodes, or 0 if
     * its replica count is unreadable. No other settings are parsed.
     */
    public static long count(ServiceEntry service, int nodes) {
        try {
            long replicas = number(service.settings(), REPLICAS);
            return replicas == GLOBAL ? nodes : Math.clamp(replicas, 0, MAX_REPLICAS);
        } catch (NumberFormatException _) {
            return 0; // Such a service is not scheduled, and the scheduler reports it.
        }
    }

    /** Returns the error message for a service whose settings cannot be parsed, including recovery instructions. */
    public static String unreadable(String reason) {
        return "its stored settings cannot be read (" + reason.replaceAll("\\p{Cc}", " ")
                + "): remove the service and create it again, or upgrade this node if a later version wrote them";
    }

    private static ServiceTasks read(Map<String, String> settings) {
        return new ServiceTasks(
                settings.getOrDefault(ServiceEntry.RUN, ""),
                settings.getOrDefault(ServiceEntry.KIND, ""),
                (int) number(settings, REPLICAS),
                lines(settings, CONSTRAINTS).stream().map(Constraint::parse).toList(),
                lines(settings, SPREAD),
                new Resources(number(settings, CPUS), number(settings, MEMORY)),
                (int) number(settings, MAX_PER_NODE),
                new UpdateConfig(
                        (int) number(settings, PARALLELISM),
                        Duration.ofMillis(number(settings, DELAY)),
                        settings.containsKey(START_FIRST),
                        settings.containsKey(ROLLBACK_ON_FAILURE)));
    }

    private static long number(Map<String, String> settings, String key) {
        return Long.parseLong(settings.getOrDefault(key, "0"));
    }

    private static List<String> lines(Map<String, String> settings, String key) {
        return settings.getOrDefault(key, "").lines().toList();
    }

    private SortedMap<String, String> toSettings() {
        var settings = new TreeMap<String, String>();
        settings.put(ServiceEntry.RUN, run);
        settings.put(ServiceEntry.KIND, kind);
        settings.put(REPLICAS, Integer.toString(replicas));
        settings.put(CONSTRAINTS, constraints.stream().map(Constraint::toString).collect(Collectors.joining("\n")));
        settings.put(SPREAD, String.join("\n", spread));
        settings.put(CPUS, Long.toString(reserved.milliCpus()));
        settings.put(MEMORY, Long.toString(reserved.memoryBytes()));
        settings.put(MAX_PER_NODE, Integer.toString(maxPerNode));
        settings.put(PARALLELISM, Integer.toString(updateConfig.parallelism()));
        settings.put(DELAY, Long.toString(updateConfig.delay().toMillis()));
        if (updateConfig.isStartFirst()) {
            settings.put(START_FIRST, "");
        }
        if (updateConfig.isRollbackOnFailure()) {
            settings.put(ROLLBACK_ON_FAILURE, "");
        }
        return settings;
    }

    /**
     * Returns a copy of a service's settings with this desired state applied. If the task specification changes, the
     * previous specification is saved for {@linkplain #rollBack rollback}.
     *
     * @param nowMillis the time of the update, in milliseconds since the epoch
     */
    public SortedMap<String, String> applyTo(SortedMap<String, String> settings, long nowMillis) {
        var after = new TreeMap<>(settings);
        String previous = settings.get(ServiceEntry.RUN);
        if (previous != null && !previous.equals(run)) {
            after.put(ServiceEntry.PREVIOUS_RUN, previous);
            after.put(CHANGED, Long.toString(nowMillis));
        }
        after.keySet().removeAll(List.of(START_FIRST, ROLLBACK_ON_FAILURE, ROLLED_BACK));
        after.putAll(toSettings());
        return Collections.unmodifiableSortedMap(after);
    }

    /**
     * Returns a service's settings rolled back to the previous task specification; empty if there is none. The replica
     * count and the placement are unchanged.
     */
    public static SortedMap<String, String> rollBack(SortedMap<String, String> settings, long nowMillis) {
        String run = settings.get(ServiceEntry.PREVIOUS_RUN);
        return run == null
                ? Collections.emptySortedMap()
                : read(settings).run(run).applyTo(settings, nowMillis);
    }

    /**
     * Returns a service's settings after an automatic rollback.
     *
     * @param failing the task specification that failed. If the service has since been updated to another
     *     specification, its settings are returned unchanged
     */
    public static SortedMap<String, String> rollBackAutomatically(
            SortedMap<String, String> settings, String failing, long nowMillis) {
        if (!failing.equals(settings.get(ServiceEntry.RUN)) || settings.containsKey(ROLLED_BACK)) {
            return settings;
        }
        var after = new TreeMap<>(rollBack(settings, nowMillis));
        after.put(ROLLED_BACK, "");
        return after;
    }

    /** Returns whether a failure of the current specification triggers an automatic rollback. */
    static boolean shouldRollBack(Map<String, String> settings, boolean isUpdating, long nowMillis) {
        return (isUpdating || nowMillis - number(settings, CHANGED) < MONITOR_MILLIS)
                && settings.containsKey(ROLLBACK_ON_FAILURE)
                && !settings.containsKey(ROLLED_BACK)
                && settings.containsKey(ServiceEntry.PREVIOUS_RUN);
    }
}
