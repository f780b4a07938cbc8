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
 * Which tasks a service wants: how many, where, and how they make way for others. It is kept among the {@linkplain ServiceEntry#settings() settings} of the service.
 *
 * @param run what each of them runs, which only nodes read
 * @param kind of tasks, as nodes {@linkplain io.dunlin.cluster.state.TaskMeans#kinds() offer} them
 * @param replicas how many; {@link #ON_EVERY_NODE}: one on each node that fits
 * @param constraints all of which a node has to fit
 * @param spread keys such as {@code node.labels.zone}: tasks are first spread over the values of the first one, then inside of each over those of the next
 * @param reserved for each task
 * @param mostOnNode tasks on one node; 0: any number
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

    /** More than a swarm runs, and less than what would fill the managers' memory by a slip of the hand. */
    public static final int MOST = 10_000;

    /** The longest update delay that is accepted, and that the scheduler waits at a time for one that an earlier release accepted. */
    public static final Duration MAX_PAUSE = Duration.ofDays(365);

    /** Managers keep what a task runs with each of them. */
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

    /** Stands where a service went back by itself: it does so once for each change. */
    private static final String WENT_BACK = "renewal.wentBack";

    private static final String CHANGED = "run.changedMillis";

    /** The time in which new tasks show that they work, also when the last one is exchanged. */
    private static final long TRIAL_MILLIS = Duration.ofMinutes(1).toMillis();

    /**
     * How tasks make way for those that run something newer.
     *
     * @param atATime how many tasks are exchanged at the same time; 0: all
     * @param pause for how long a new task has to run before the next one is exchanged
     * @param isStartFirst whether the new task runs before the one that it replaces ends
     * @param isTakenBack whether the service goes back to what it ran before once a new task fails. Otherwise the exchange stands still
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
                    replicas + " tasks, at most " + mostOnNode + " on a node: allowed are 0 to " + MOST);
        }
        if ((long) run.length() * Math.max(1, replicas) > MOST_TEXT) {
            throw new IllegalArgumentException("what a task runs has " + run.length() + " characters, and that "
                    + replicas + " times: allowed are " + MOST_TEXT + " in all. Give large settings to tasks in files");
        }
        constraints = List.copyOf(constraints);
        spread = spread.stream().map(Constraint::parseKey).toList();
    }

    /** Returns some tasks on whichever nodes. */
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

    /** Returns how many tasks a service asks for at most on so many nodes, without reading its other settings; 0 if that cannot be read. */
    public static long count(ServiceEntry service, int nodes) {
        try {
            long replicas = number(service.settings(), REPLICAS);
            return replicas == ON_EVERY_NODE ? nodes : Math.clamp(replicas, 0, MOST);
        } catch (NumberFormatException _) {
            return 0; // such a service is not scheduled, and the scheduler reports it
        }
    }

    /** Tells an operator that the settings of a service cannot be read, and what to do. */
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
     * Returns the settings of a service with these tasks in place of those that it has. What it ran before can be {@linkplain #before had back}.
     *
     * @param nowMillis the time of the change
     */
    public SortedMap<String, String> in(SortedMap<String, String> settings, long nowMillis) {
        var after = new TreeMap<>(settings);
        String before = settings.get(ServiceEntry.RUN);
        if (before != null && !before.equals(run)) {
            after.put(ServiceEntry.BEFORE, before);
            after.put(CHANGED, Long.toString(nowMillis));
        }
        after.keySet().removeAll(List.of(START_FIRST, TAKEN_BACK, WENT_BACK));
        after.putAll(toSettings());
        return Collections.unmodifiableSortedMap(after);
    }

    /** Returns the settings of a service whose tasks run again what they ran before the last change of that; empty if there was none. How many there are, and where, stays as it is. */
    public static SortedMap<String, String> before(SortedMap<String, String> settings, long nowMillis) {
        String run = settings.get(ServiceEntry.BEFORE);
        return run == null
                ? Collections.emptySortedMap()
                : read(settings).run(run).in(settings, nowMillis);
    }

    /**
     * The same for a service that goes back by itself.
     *
     * @param failing what was found to fail. If the service runs something else by now, its settings stay as they are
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

    /** Whether a service goes back to what it ran before if that fails which it runs now. */
    static boolean isToBeTakenBack(Map<String, String> settings, boolean isChanging, long nowMillis) {
        return (isChanging || nowMillis - number(settings, CHANGED) < TRIAL_MILLIS)
                && settings.containsKey(TAKEN_BACK)
                && !settings.containsKey(WENT_BACK)
                && settings.containsKey(ServiceEntry.BEFORE);
    }
}
