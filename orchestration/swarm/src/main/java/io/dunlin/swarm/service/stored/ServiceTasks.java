package io.dunlin.swarm.service.stored;

import static io.dunlin.cluster.state.ServiceKeys.Trait.EXTENDED;
import static io.dunlin.cluster.state.ServiceKeys.declare;

import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.cluster.state.ServiceVersions;
import io.dunlin.swarm.service.Constraint;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
 * @param rollbackConfig the policy for rollbacks; if empty, they follow {@code updateConfig}
 * @param isJob whether the tasks run to completion. {@code replicas} is then the number of completions, or
 *     {@link #GLOBAL} for one on each eligible node
 * @param maxConcurrent the maximum number of a replicated job's tasks that run at the same time; 0 means all
 */
public record ServiceTasks(
        String run,
        String kind,
        int replicas,
        List<Constraint> constraints,
        List<String> spread,
        Resources reserved,
        int maxPerNode,
        UpdateConfig updateConfig,
        Optional<UpdateConfig> rollbackConfig,
        boolean isJob,
        int maxConcurrent) {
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

    private static final String REPLICAS = declare("tasks.replicas");
    private static final String CONSTRAINTS = declare("tasks.constraints");
    private static final String SPREAD = declare("tasks.spread");
    private static final String CPUS = declare("tasks.milliCpus");
    private static final String MEMORY = declare("tasks.memoryBytes");
    private static final String MAX_PER_NODE = declare("tasks.mostOnNode");
    private static final String JOB = ServiceKeys.JOB;
    private static final String MAX_CONCURRENT = declare("tasks.v7.maxConcurrent", EXTENDED);
    private static final String USES_DESCRIPTION = declare("tasks.v7.usesNodeDescription", EXTENDED);

    /** What happens when more tasks fail than an update tolerates. */
    public enum FailureAction {
        PAUSE,
        CONTINUE,
        ROLLBACK
    }

    /**
     * The policy for a rolling update or a rollback.
     *
     * @param parallelism the number of tasks that are updated at the same time; 0 means all
     * @param delay the update delay: how long a new task must run before the next one is updated
     * @param monitor how long a new task must run without a failure to count as successfully updated
     * @param maxFailureRatio the fraction of the tasks, from 0 to 1, that may fail without triggering {@code onFailure}
     * @param isStartFirst whether the new task starts before the old one stops
     */
    public record UpdateConfig(
            int parallelism,
            Duration delay,
            Duration monitor,
            double maxFailureRatio,
            boolean isStartFirst,
            FailureAction onFailure) {
        public static final Duration DEFAULT_MONITOR = Duration.ofSeconds(5);
        public static final UpdateConfig DEFAULT = new UpdateConfig(1, Duration.ZERO, false, false);

        public UpdateConfig {
            if (parallelism < 0 || delay.isNegative()) {
                throw new IllegalArgumentException(
                        "the update parallelism and delay must not be negative: " + parallelism + ", " + delay);
            }
            if (monitor.isNegative() || monitor.compareTo(MAX_UPDATE_DELAY) > 0) {
                throw new IllegalArgumentException("invalid monitor period of " + monitor.toSeconds()
                        + "s: expected 0 to " + MAX_UPDATE_DELAY.toHours() + "h");
            }
            if (!(maxFailureRatio >= 0 && maxFailureRatio <= 1)) {
                throw new IllegalArgumentException(
                        "invalid maximum failure ratio " + maxFailureRatio + ": expected 0 to 1");
            }
        }

        /** Creates a policy with the default monitor period that tolerates no failure. */
        public UpdateConfig(int parallelism, Duration delay, boolean isStartFirst, boolean isRollbackOnFailure) {
            this(
                    parallelism,
                    delay,
                    DEFAULT_MONITOR,
                    0,
                    isStartFirst,
                    isRollbackOnFailure ? FailureAction.ROLLBACK : FailureAction.PAUSE);
        }

        public boolean isRollbackOnFailure() {
            return onFailure == FailureAction.ROLLBACK;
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
        if (maxConcurrent < 0 || maxConcurrent > 0 && (!isJob || replicas == GLOBAL)) {
            throw new IllegalArgumentException("invalid limit of " + maxConcurrent
                    + " concurrent tasks: expected a positive number, and a service in the mode replicated-job");
        }
        constraints = List.copyOf(constraints);
        spread = spread.stream().map(Constraint::parseKey).toList();
    }

    /** Creates the desired state of a service that is not a job, and whose rollbacks follow its update policy. */
    public ServiceTasks(
            String run,
            String kind,
            int replicas,
            List<Constraint> constraints,
            List<String> spread,
            Resources reserved,
            int maxPerNode,
            UpdateConfig updateConfig) {
        this(run, kind, replicas, constraints, spread, reserved, maxPerNode, updateConfig, Optional.empty(), false, 0);
    }

    /** Returns the desired state of a replicated service without constraints or reservations. */
    public static ServiceTasks of(String kind, String run, int replicas) {
        return new ServiceTasks(run, kind, replicas, List.of(), List.of(), Resources.NONE, 0, UpdateConfig.DEFAULT);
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

    /** Returns whether a service reserves processors or memory for each task. No other settings are parsed. */
    public static boolean reservesResources(ServiceEntry service) {
        Map<String, String> settings = service.settings();
        return !settings.getOrDefault(CPUS, "0").equals("0")
                || !settings.getOrDefault(MEMORY, "0").equals("0");
    }

    private static ServiceTasks read(Map<String, String> settings) {
        return new ServiceTasks(
                settings.getOrDefault(ServiceKeys.RUN, ""),
                settings.getOrDefault(ServiceKeys.KIND, ""),
                (int) number(settings, REPLICAS),
                lines(settings, CONSTRAINTS).stream().map(Constraint::parse).toList(),
                lines(settings, SPREAD),
                new Resources(number(settings, CPUS), number(settings, MEMORY)),
                (int) number(settings, MAX_PER_NODE),
                StoredPolicies.update(settings),
                StoredPolicies.rollback(settings),
                settings.containsKey(JOB),
                (int) number(settings, MAX_CONCURRENT));
    }

    static long number(Map<String, String> settings, String key) {
        return Long.parseLong(settings.getOrDefault(key, "0"));
    }

    private static List<String> lines(Map<String, String> settings, String key) {
        return settings.getOrDefault(key, "").lines().toList();
    }

    /** Writes everything except the task specification. A setting that needs format level 7 is omitted by default. */
    private void writeTo(Map<String, String> settings) {
        settings.put(ServiceKeys.KIND, kind);
        settings.put(REPLICAS, Integer.toString(replicas));
        settings.put(CONSTRAINTS, constraints.stream().map(Constraint::toString).collect(Collectors.joining("\n")));
        settings.put(SPREAD, String.join("\n", spread));
        settings.put(CPUS, Long.toString(reserved.milliCpus()));
        settings.put(MEMORY, Long.toString(reserved.memoryBytes()));
        settings.put(MAX_PER_NODE, Integer.toString(maxPerNode));
        StoredPolicies.write(settings, updateConfig, rollbackConfig);
        settings.compute(JOB, (_, _) -> isJob ? "" : null);
        settings.compute(MAX_CONCURRENT, (_, _) -> maxConcurrent > 0 ? Integer.toString(maxConcurrent) : null);
        // A manager of an earlier release cannot parse these attributes. The marker makes the service require level 7.
        boolean usesDescription = Stream.concat(constraints.stream().map(Constraint::key), spread.stream())
                .anyMatch(Constraint::needsDescription);
        settings.compute(USES_DESCRIPTION, (_, _) -> usesDescription ? "" : null);
    }

    /**
     * Returns a copy of a service's settings with this desired state applied. If the task specification changes, the
     * previous specification is saved for {@linkplain #rollBack rollback}, and a new {@linkplain UpdateProgress update}
     * begins. Otherwise a paused update resumes, and the status of a completed one is removed.
     *
     * @param nowMillis the time of the update, in milliseconds since the epoch
     */
    public SortedMap<String, String> applyTo(SortedMap<String, String> settings, long nowMillis) {
        var after = new TreeMap<>(settings);
        if (isGlobal() != Integer.toString(GLOBAL).equals(settings.get(REPLICAS))) {
            ProgressCodec.forgetSlots(after);
        }
        writeTo(after);
        String previous = after.putIfAbsent(ServiceKeys.RUN, run);
        if (run.equals(previous)) {
            UpdateProgress.resume(after, nowMillis);
        } else if (previous != null) {
            replaceRun(after, run, UpdateProgress.started(false, nowMillis));
        }
        return Collections.unmodifiableSortedMap(after);
    }

    /**
     * Returns a service's settings rolled back to the previous task specification; empty if there is none. The replica
     * count and the placement are unchanged.
     */
    public static SortedMap<String, String> rollBack(SortedMap<String, String> settings, long nowMillis) {
        return rollBack(settings, UpdateProgress.started(true, nowMillis));
    }

    public static SortedMap<String, String> rollBack(SortedMap<String, String> settings, UpdateProgress progress) {
        String run = settings.get(ServiceKeys.PREVIOUS_RUN);
        if (run == null) {
            return Collections.emptySortedMap();
        }
        var _ = read(settings); // Unreadable settings must not be changed.
        var after = new TreeMap<>(settings);
        replaceRun(after, run, progress);
        // The previous image may be in another registry. Without credentials of its own, it keeps the current ones.
        after.compute(
                ServiceKeys.CREDENTIALS, (_, now) -> settings.getOrDefault(ServiceKeys.PREVIOUS_CREDENTIALS, now));
        return Collections.unmodifiableSortedMap(after);
    }

    /**
     * Returns a service with its whole {@linkplain ServiceVersions#previous previous definition} restored; empty if there
     * is none. Tasks are replaced only if their specification differs.
     *
     * @throws IllegalArgumentException if the settings cannot be read
     */
    public static Optional<ServiceEntry> revert(ServiceEntry service, UpdateProgress progress) {
        return ServiceVersions.previous(service).map(previous -> {
            if (!service.hasTasks()) {
                return previous;
            }
            String current = of(service).run();
            var settings = new TreeMap<>(previous.settings());
            settings.put(ServiceKeys.RUN, current); // The progress is valid only together with this specification.
            if (of(service).isGlobal() != of(previous).isGlobal()) {
                ProgressCodec.forgetSlots(settings);
            }
            if (!current.equals(of(previous).run())) {
                return previous.settings(rollBack(settings, progress));
            }
            if (!previous.isJob()) {
                ProgressCodec.put(settings, ProgressCodec.FAILED, "");
                progress.writeTo(settings);
            }
            return previous.settings(settings);
        });
    }

    private static void replaceRun(Map<String, String> settings, String run, UpdateProgress progress) {
        settings.put(ServiceKeys.PREVIOUS_RUN, settings.getOrDefault(ServiceKeys.RUN, ""));
        settings.put(ServiceKeys.RUN, run);
        String credentials = settings.get(ServiceKeys.CREDENTIALS);
        settings.compute(ServiceKeys.PREVIOUS_CREDENTIALS, (_, _) -> credentials);
        ProgressCodec.reset(settings, progress.startedMillis(), progress.state().isRollback());
        if (!settings.containsKey(JOB)) {
            progress.writeTo(settings);
        }
    }
}
