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
 * @param kind the kind of task, which a node must {@linkplain io.dunlin.cluster.state.TaskMeans#kinds() support}
 * @param replicas the number of tasks; {@link #ON_EVERY_NODE} for a global service, which runs one task on each
 *     eligible node
 * @param constraints the placement constraints, all of which a node must satisfy
 * @param spread the placement preferences, such as {@code node.labels.zone}: tasks are spread over the values of the
 *     first key, and within each value over those of the next
 * @param reserved the resources that each task reserves
 * @param mostOnNode the maximum number of tasks per node; 0 means unlimited
 */
public record ServiceTasks(
        String run,
        String kind,
        int replicas,
        List<Constraint> constraints,
        List<String> spread,
        Resources reserved,
        int mostOnNode,
        UpdateConfig renewal) {
    public static final int ON_EVERY_NODE = -1;

    /**
     * The maximum number of replicas: more than a real swarm needs, but few enough that a typo cannot exhaust the
     * managers' memory.
     */
    public static final int MOST = 10_000;

    /**
     * The maximum update delay. If an earlier release accepted a longer one, the scheduler waits for it in steps of
     * this length.
     */
    public static final Duration MAX_PAUSE = Duration.ofDays(365);

    /**
     * The maximum of the specification's length times the number of replicas, because managers store a copy with each
     * task.
     */
    private static final int MOST_TEXT = 16 << 20;

    private static final String REPLICAS = "tasks.replicas";
    private static final String CONSTRAINTS = "tasks.constraints";
    private static final String SPREAD = "tasks.spread";
    private static final String CPUS = "tasks.milliCpus";
    private static final String MEMORY = "tasks.memoryBytes";
    private static final String MOST_ON_NODE = "tasks.mostOnNode";
    private static final String AT_A_TIME = "renewal.atATime";
    private static final String PAUSE = "renewal.pauseMillis";
    private static final String START_FIRST = "renewal.isStartFirst";
    private static final String TAKEN_BACK = "renewal.isTakenBack";

    /** The setting that marks an automatic rollback, which happens at most once per update. */
    private static final String WENT_BACK = "renewal.wentBack";

    private static final String CHANGED = "run.changedMillis";

    /**
     * The monitoring period after an update starts, during which a failure triggers a rollback even if all tasks have
     * been replaced.
     */
    private static final long TRIAL_MILLIS = Duration.ofMinutes(1).toMillis();

    /**
     * The rolling update policy of a service.
     *
     * @param atATime the number of tasks that are updated at the same time; 0 means all
     * @param pause the update delay: how long a new task must run before the next one is updated
     * @param isStartFirst whether the new task starts before the old one stops
     * @param isTakenBack whether the service is rolled back when a new task fails; otherwise the update pauses
     */
    public record UpdateConfig(int atATime, Duration pause, boolean isStartFirst, boolean isTakenBack) {
        public static final UpdateConfig DEFAULT = new UpdateConfig(1, Duration.ZERO, false, false);

        public UpdateConfig {
            if (atATime < 0 || pause.isNegative()) {
                throw new IllegalArgumentException(
                        "the update parallelism and delay must not be negative: " + atATime + ", " + pause);
            }
        }
    }

    public ServiceTasks {
        if (replicas < ON_EVERY_NODE || replicas > MOST || mostOnNode < 0) {
            throw new IllegalArgumentException(
                    replicas + " replicas with at most " + mostOnNode + " per node: expected 0 to " + MOST);
        }
        if ((long) run.length() * Math.max(1, replicas) > MOST_TEXT) {
            throw new IllegalArgumentException("the task specification has " + run.length()
                    + " characters, and is stored for " + replicas + " replicas: the maximum total is " + MOST_TEXT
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
        return new ServiceTasks(other, kind, replicas, constraints, spread, reserved, mostOnNode, renewal);
    }

    public boolean isOnEveryNode() {
        return replicas == ON_EVERY_NODE;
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
     * Returns the maximum number of tasks of a service in a swarm with this many nodes, without parsing its other
     * settings; 0 if the replica count is unreadable.
     */
    public static long count(ServiceEntry service, int nodes) {
        try {
            long replicas = number(service.settings(), REPLICAS);
            return replicas == ON_EVERY_NODE ? nodes : Math.clamp(replicas, 0, MOST);
        } catch (NumberFormatException _) {
            return 0; // Such a service is not scheduled, and the scheduler reports it.
        }
    }

    /** Returns the message, with the remedy, for a service whose settings cannot be parsed. */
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
                (int) number(settings, MOST_ON_NODE),
                new UpdateConfig(
                        (int) number(settings, AT_A_TIME),
                        Duration.ofMillis(number(settings, PAUSE)),
                        settings.containsKey(START_FIRST),
                        settings.containsKey(TAKEN_BACK)));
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
        settings.put(MOST_ON_NODE, Integer.toString(mostOnNode));
        settings.put(AT_A_TIME, Integer.toString(renewal.atATime()));
        settings.put(PAUSE, Long.toString(renewal.pause().toMillis()));
        if (renewal.isStartFirst()) {
            settings.put(START_FIRST, "");
        }
        if (renewal.isTakenBack()) {
            settings.put(TAKEN_BACK, "");
        }
        return settings;
    }

    /**
     * Returns a service's settings updated to this desired state. A changed specification keeps the previous one for a
     * {@linkplain #before rollback}.
     *
     * @param nowMillis the time of the update, in milliseconds since the epoch
     */
    public SortedMap<String, String> in(SortedMap<String, String> settings, long nowMillis) {
        var after = new TreeMap<>(settings);
        String previous = settings.get(ServiceEntry.RUN);
        if (previous != null && !previous.equals(run)) {
            after.put(ServiceEntry.BEFORE, previous);
            after.put(CHANGED, Long.toString(nowMillis));
        }
        after.keySet().removeAll(List.of(START_FIRST, TAKEN_BACK, WENT_BACK));
        after.putAll(toSettings());
        return Collections.unmodifiableSortedMap(after);
    }

    /**
     * Returns a service's settings rolled back to the previous task specification; empty if there is none. The replica
     * count and the placement are unchanged.
     */
    public static SortedMap<String, String> before(SortedMap<String, String> settings, long nowMillis) {
        String run = settings.get(ServiceEntry.BEFORE);
        return run == null
                ? Collections.emptySortedMap()
                : read(settings).run(run).in(settings, nowMillis);
    }

    /**
     * Returns a service's settings after an automatic rollback.
     *
     * @param failing the specification that was found to fail. If the service has been updated since, its settings are
     *     returned unchanged
     */
    public static SortedMap<String, String> takenBack(
            SortedMap<String, String> settings, String failing, long nowMillis) {
        if (!failing.equals(settings.get(ServiceEntry.RUN)) || settings.containsKey(WENT_BACK)) {
            return settings;
        }
        var after = new TreeMap<>(before(settings, nowMillis));
        after.put(WENT_BACK, "");
        return after;
    }

    /** Returns whether a failure of the current specification triggers an automatic rollback. */
    static boolean isToBeTakenBack(Map<String, String> settings, boolean isChanging, long nowMillis) {
        return (isChanging || nowMillis - number(settings, CHANGED) < TRIAL_MILLIS)
                && settings.containsKey(TAKEN_BACK)
                && !settings.containsKey(WENT_BACK)
                && settings.containsKey(ServiceEntry.BEFORE);
    }
}
