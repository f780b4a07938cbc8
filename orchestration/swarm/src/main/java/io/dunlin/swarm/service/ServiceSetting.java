package io.dunlin.swarm.service;

import static io.dunlin.swarm.spec.Quantities.bytes;
import static io.dunlin.swarm.spec.Quantities.cpus;
import static io.dunlin.swarm.spec.Quantities.ratio;
import static java.lang.Integer.parseInt;
import static java.util.Locale.ROOT;

import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.common.text.Excerpt;
import io.dunlin.common.text.GoDuration;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.spec.Durations;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A service setting that has a single value. Its flag, its request field and its line in {@code service inspect} are
 * derived from its row in this class. Values are passed as text, in command-line syntax.
 *
 * <p>A new scheduling setting needs accessors on {@link Replicas}, and a row that names its {@linkplain #storedAs key}.
 * A new setting of a task's process is a {@link TaskOption} instead.
 *
 * @param field the name of the request field
 * @param isInteger whether the request field is an integer; otherwise it is a string
 * @param usage the long flag, any short one, and the placeholder for the value, separated by spaces
 * @param key the stored key, or an empty string if a codec stores the setting in a format of its own
 * @param specSetter sets a value that is part of the task specification, or throws if it is invalid
 * @param replicasSetter does the same for a scheduling setting
 * @param getter returns the value to show. It is constant if replies have a field of their own for the setting
 */
public record ServiceSetting(
        String field,
        boolean isInteger,
        String usage,
        String help,
        String key,
        BiFunction<TaskSpec, String, TaskSpec> specSetter,
        BiFunction<Replicas, String, Replicas> replicasSetter,
        BiFunction<TaskSpec, Replicas, Object> getter) {
    private static final TaskSpec DEFAULT_SPEC = TaskSpec.of(Map.of());

    public static final ServiceSetting REPLICAS = count("replicas", "--replicas COUNT")
            .help("Set the number of tasks, or the number that a job must complete. Default: 1.")
            .inReplicas((replicas, text) -> replicas.count(parseInt(text)), _ -> "");

    public static final ServiceSetting DIRECTORY = text("directory", "--workdir -w DIRECTORY")
            .help("Set the working directory of the tasks. Default: the current directory for ./PROGRAM, otherwise /.")
            .inRemovable(TaskSpec::directory, TaskSpec::directory);

    public static final ServiceSetting MAX_CONCURRENT = count("maxConcurrent", "--max-concurrent COUNT")
            .help("Set how many tasks of a replicated job run at a time. Default: all.")
            .inReplicas((replicas, text) -> replicas.maxConcurrent(parseInt(text)), Replicas::maxConcurrent)
            .storedAs("tasks.v7.maxConcurrent");

    /** The settings outside the two policies, in the order in which the help lists them. */
    public static final List<ServiceSetting> GENERAL = List.of(
            REPLICAS,
            DIRECTORY,
            text("user", "--user -u USER")
                    .help("Set the user that the tasks run as. Default: nobody for a program, or the image's user.")
                    .inRemovable(TaskSpec::user, TaskSpec::user),
            text("cpus", "--limit-cpu COUNT")
                    .help("Set the CPU limit per task, such as 0.5.")
                    .inSpec((spec, text) -> spec.cpus(cpus(text)), TaskSpec::cpus),
            text("memory", "--limit-memory SIZE")
                    .help("Set the memory limit per task, such as 64M.")
                    .inSpec((spec, text) -> spec.memory(bytes(text)), TaskSpec::memory),
            text("reserveCpus", "--reserve-cpu COUNT")
                    .help("Reserve CPUs on the node for each task.")
                    .inReplicas((old, text) -> old.reserve(cpus(text), old.reservedMemory()), Replicas::reservedCpus),
            text("reserveMemory", "--reserve-memory SIZE")
                    .help("Reserve memory on the node for each task.")
                    .inReplicas((old, text) -> old.reserve(old.reservedCpus(), bytes(text)), Replicas::reservedMemory),
            count("mostOnNode", "--replicas-max-per-node COUNT")
                    .help("Set the maximum number of tasks per node. Default: unlimited.")
                    .inReplicas((replicas, text) -> replicas.mostOnNode(parseInt(text)), Replicas::mostOnNode),
            text("restart", "--restart-condition any|on-failure|none")
                    .help("Set when a task that exits is restarted. Default: any.")
                    .inSpec(
                            (spec, text) -> spec.restart(TaskSpec.Restart.parse(text)),
                            spec -> spec.restart().text()),
            text("stopGrace", "--stop-grace-period TIME")
                    .help("Set how long to wait for a task's connections to close, and then for the task to exit,"
                            + " before killing it. Default: 10s.")
                    .inSpec(
                            (spec, text) -> spec.stop(null, GoDuration.parse(text)),
                            spec -> Durations.format(spec.stopGrace())),
            text("stopSignal", "--stop-signal SIGNAL")
                    .help("Set the signal that stops a task. Default: TERM, or the image's stop signal.")
                    .inRemovable(
                            (spec, text) -> spec.stop(text.toUpperCase(ROOT), spec.stopGrace()), TaskSpec::stopSignal),
            MAX_CONCURRENT);

    public static final List<ServiceSetting> UPDATE = policy("update", "pause|continue|rollback");

    /** The settings of the rollback policy. Their fields have the same names as those of {@link #UPDATE}. */
    public static final List<ServiceSetting> ROLLBACK = policy("rollback", "pause|continue");

    private static List<ServiceSetting> policy(String kind, String actions) {
        return List.of(
                count("atATime", "--" + kind + "-parallelism COUNT")
                        .help("Set how many tasks each " + kind + " replaces at a time; 0 means all.")
                        .inPolicy(kind, "1", (policy, text) -> policy.parallelism(parseInt(text))),
                text("pause", "--" + kind + "-delay TIME")
                        .help("Set how long a new task must run before the " + kind + " continues.")
                        .inPolicy(kind, "0s", (policy, text) -> policy.delay(delay(text, kind))),
                text("order", "--" + kind + "-order stop-first|start-first")
                        .help("Set whether the " + kind + " stops a task before or after its replacement starts.")
                        .inPolicy(kind, "stop-first", (policy, text) -> policy.startFirst(startsFirst(text, kind))),
                text("monitor", "--" + kind + "-monitor TIME")
                        .help("Set how long the " + kind + " watches each new task for a failure.")
                        .inPolicy(kind, "5s", (policy, text) -> policy.monitor(GoDuration.parse(text))),
                text("maxFailureRatio", "--" + kind + "-max-failure-ratio RATIO")
                        .help("Set the fraction of new tasks that may fail in each " + kind + ".")
                        .inPolicy(kind, "0", (policy, text) -> policy.maxFailureRatio(ratio(text))),
                text("onFailure", "--" + kind + "-failure-action " + actions)
                        .help("Set what the " + kind + " does when too many new tasks fail.")
                        .inPolicy(kind, "pause", (policy, text) -> policy.failureAction(action(text, kind))));
    }

    private static Duration delay(String text, String kind) {
        Duration delay = GoDuration.parse(text);
        if (delay.compareTo(Durations.MAX) > 0) {
            throw new IllegalArgumentException("the " + kind + " delay of " + delay.toHours()
                    + "h is too long: the maximum is " + Durations.format(Durations.MAX));
        }
        return delay;
    }

    private static boolean startsFirst(String order, String kind) {
        return oneOf(kind + " order", order, "start-first", "stop-first").equals("start-first");
    }

    private static UpdatePolicy.FailureAction action(String text, String kind) {
        String chosen = oneOf(kind + " failure action", text, "pause", "continue", "rollback");
        return UpdatePolicy.FailureAction.valueOf(chosen.toUpperCase(ROOT));
    }

    /** Returns the allowed value that equals the given one, ignoring case. */
    private static String oneOf(String setting, String value, String... allowed) {
        return Stream.of(allowed)
                .filter(value::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("invalid " + setting + " \"" + Excerpt.of(value)
                        + "\": expected " + String.join(" or ", allowed)));
    }

    private static ServiceSetting text(String field, String usage) {
        return new ServiceSetting(field, false, usage, "", "", (same, _) -> same, (same, _) -> same, (_, _) -> "");
    }

    private static ServiceSetting count(String field, String usage) {
        return new ServiceSetting(field, true, usage, "", "", (same, _) -> same, (same, _) -> same, (_, _) -> "");
    }

    private ServiceSetting help(String text) {
        return new ServiceSetting(field, isInteger, usage, text, key, specSetter, replicasSetter, getter);
    }

    private ServiceSetting inSpec(BiFunction<TaskSpec, String, TaskSpec> set, Function<TaskSpec, Object> get) {
        return new ServiceSetting(field, isInteger, usage, help, key, set, replicasSetter, (in, _) -> get.apply(in));
    }

    /** Declares a setting that an empty value removes. Its field must be its key in {@link TaskSpec#toMap}. */
    private ServiceSetting inRemovable(BiFunction<TaskSpec, String, TaskSpec> set, Function<TaskSpec, Object> get) {
        return inSpec((spec, text) -> text.isEmpty() ? removedFrom(spec) : set.apply(spec, text), get);
    }

    private TaskSpec removedFrom(TaskSpec spec) {
        var values = new HashMap<>(spec.toMap());
        values.remove(field);
        return TaskSpec.of(values);
    }

    private ServiceSetting inReplicas(BiFunction<Replicas, String, Replicas> set, Function<Replicas, Object> get) {
        return new ServiceSetting(field, isInteger, usage, help, key, specSetter, set, (_, in) -> get.apply(in));
    }

    private ServiceSetting inPolicy(String kind, String initial, BiFunction<UpdatePolicy, String, UpdatePolicy> set) {
        return kind.equals("update")
                ? help(help + " Default: " + initial + ".")
                        .inReplicas((old, text) -> old.update(set.apply(old.update(), text)), _ -> "")
                : help(help + " Default: as for updates.")
                        .inReplicas((old, text) -> old.rollback(set.apply(old.rollback(), text)), _ -> "");
    }

    /** Stores a scheduling setting as its {@linkplain #format text}. The key is absent for the default. */
    private ServiceSetting storedAs(String name) {
        String checked = ServiceKeys.declare(name, ServiceKeys.Trait.EXTENDED);
        return new ServiceSetting(field, isInteger, usage, help, checked, specSetter, replicasSetter, getter);
    }

    /** Returns the value as text, unless it is the default. */
    public Optional<String> format(TaskSpec spec, Replicas replicas) {
        return Optional.of(getter.apply(spec, replicas))
                .filter(value -> !value.equals(getter.apply(DEFAULT_SPEC, Replicas.of(1))))
                .map(value -> (value instanceof Optional<?> present ? present.orElseThrow() : value).toString());
    }

    /** Works like {@link #format(TaskSpec, Replicas)}, for a scheduling setting. */
    public Optional<String> format(Replicas replicas) {
        return format(DEFAULT_SPEC, replicas);
    }
}
