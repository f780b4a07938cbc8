package io.dunlin.swarm.service.stored;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.EncodedTaskSpec;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.service.Constraint;
import io.dunlin.swarm.spec.OptionKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts a service's task settings to and from the cluster state. The managers interpret the replica count, placement
 * and update policy. The task specification is stored as JSON that is opaque to the managers and is parsed by the
 * nodes.
 */
public final class TaskCodec {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int MILLI = 1000;

    /**
     * The key that marks an image's specification as subject to the image's {@code HEALTHCHECK}. Version 0.2.0 ignored
     * that check, so a service that it stored may work although the check fails. Such a service gets the mark with its
     * next rolling update, which pauses if the check fails. Version 0.2.0 preserves the key and ignores it.
     */
    private static final String IMAGE_HEALTH = "imageHealth";

    private TaskCodec() {}

    /**
     * Converts a task specification and its scheduling settings to their cluster state representation.
     *
     * @throws IllegalArgumentException if a placement constraint is invalid, or the replica count is too high
     */
    public static ServiceTasks of(TaskSpec spec, Replicas replicas) {
        return of(spec, replicas, false);
    }

    /**
     * Works like {@link #of(TaskSpec, Replicas)}.
     *
     * @param hasCredentials whether the service has registry credentials, so that its tasks must not be placed on nodes of
     *     version 0.2.0
     */
    public static ServiceTasks of(TaskSpec spec, Replicas replicas, boolean hasCredentials) {
        return of(write(spec, hasCredentials), spec, replicas);
    }

    /**
     * Converts the settings of an existing service. An unchanged specification keeps its stored text, because any
     * difference would start a rolling update.
     *
     * @param stored the service's current encoded specification
     */
    public static ServiceTasks update(String stored, TaskSpec spec, Replicas replicas) {
        return update(stored, spec, replicas, false);
    }

    /** Works like {@link #update(String, TaskSpec, Replicas)}, for a service that may have registry credentials. */
    public static ServiceTasks update(String stored, TaskSpec spec, Replicas replicas, boolean hasCredentials) {
        return of(read(stored).equals(spec) ? stored : write(spec, hasCredentials), spec, replicas);
    }

    private static ServiceTasks of(String run, TaskSpec spec, Replicas replicas) {
        return new ServiceTasks(
                run,
                spec.kind(),
                replicas.isOnEveryNode() ? ServiceTasks.GLOBAL : replicas.count(),
                replicas.constraints().stream().map(Constraint::parse).toList(),
                replicas.spread(),
                new Resources(Math.round(replicas.reservedCpus() * MILLI), replicas.reservedMemory()),
                replicas.mostOnNode(),
                config(replicas.update()),
                replicas.hasRollbackPolicy() ? Optional.of(config(replicas.rollback())) : Optional.empty(),
                replicas.isJob(),
                replicas.maxConcurrent());
    }

    private static ServiceTasks.UpdateConfig config(UpdatePolicy policy) {
        return new ServiceTasks.UpdateConfig(
                policy.parallelism(),
                policy.delay(),
                policy.monitor(),
                policy.maxFailureRatio(),
                policy.isStartFirst(),
                ServiceTasks.FailureAction.valueOf(policy.failureAction().name()));
    }

    private static UpdatePolicy policy(ServiceTasks.UpdateConfig config) {
        return UpdatePolicy.DEFAULT
                .parallelism(config.parallelism())
                .delay(config.delay())
                .monitor(config.monitor())
                .maxFailureRatio(config.maxFailureRatio())
                .startFirst(config.isStartFirst())
                .failureAction(
                        UpdatePolicy.FailureAction.valueOf(config.onFailure().name()));
    }

    private static Replicas mode(ServiceTasks tasks) {
        if (tasks.isGlobal()) {
            return tasks.isJob() ? Replicas.globalJob() : Replicas.onEveryNode();
        }
        return tasks.isJob()
                ? Replicas.job(tasks.replicas()).maxConcurrent(tasks.maxConcurrent())
                : Replicas.of(tasks.replicas());
    }

    /** Returns the stored scheduling settings. */
    public static Replicas replicas(ServiceTasks tasks) {
        Replicas replicas = mode(tasks);
        for (Constraint constraint : tasks.constraints()) {
            replicas = replicas.constraint(constraint.toString());
        }
        for (String key : tasks.spread()) {
            replicas = replicas.spread(key);
        }
        replicas = tasks.rollbackConfig()
                .map(TaskCodec::policy)
                .map(replicas::rollback)
                .orElse(replicas);
        return replicas.reserve(
                        (double) tasks.reserved().milliCpus() / MILLI,
                        tasks.reserved().memoryBytes())
                .mostOnNode(tasks.maxPerNode())
                .update(policy(tasks.updateConfig()));
    }

    private static String write(TaskSpec spec, boolean hasCredentials) {
        List<String> secrets = Stream.concat(
                        spec.secrets().stream().map(TaskSecret::source),
                        spec.all(TaskOption.CONFIG).stream().map(config -> SecretEntry.CONFIG_PREFIX + config.source()))
                .distinct()
                .toList();
        List<EncodedTaskSpec.Network> networks = spec.all(TaskOption.NETWORK).stream()
                .map(network -> new EncodedTaskSpec.Network(network.name(), network.aliases()))
                .toList();
        boolean hasOptions = spec.toMap().keySet().stream().anyMatch(key -> key.startsWith(OptionKeys.PREFIX));
        int level = hasOptions || hasCredentials ? ClusterState.EXTENDED_LEVEL : 0;
        if (spec.all(TaskOption.MOUNT).stream().anyMatch(TaskCodec::hasPluginVolumeName)) {
            level = ClusterState.VOLUME_NAMES_LEVEL;
        }
        var values = new TreeMap<>(spec.toMap());
        if (spec.kind().equals(TaskSpec.IMAGE)) {
            values.put(IMAGE_HEALTH, List.of());
        }
        try {
            return new EncodedTaskSpec(secrets, networks, level, JSON.writeValueAsString(values)).text();
        } catch (JacksonException e) {
            throw new IllegalStateException("cannot serialize a map of strings as JSON", e);
        }
    }

    /** Version 0.3.0 reads only templates, and the names that Docker's local volume driver accepts. */
    private static boolean hasPluginVolumeName(TaskMount mount) {
        return mount.type() == TaskMount.Type.VOLUME
                && !mount.source().contains("{{")
                && !mount.source().matches("([A-Za-z0-9][A-Za-z0-9_.-]+)?");
    }

    /**
     * Parses a stored task specification.
     *
     * @throws IllegalArgumentException if any part is invalid; the message does not quote the input
     */
    public static TaskSpec read(String run) {
        var values = new TreeMap<>(parse(run).toMap());
        values.remove(IMAGE_HEALTH);
        return TaskSpec.of(values);
    }

    /** Works like {@link #read}, but returns empty if the specification is unreadable. The task's node reports that. */
    public static Optional<TaskSpec> tryRead(String run) {
        try {
            return Optional.of(read(run));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Works like {@link #read}, but turns the image's health check off if version 0.2.0 stored the specification. */
    public static TaskSpec readAssigned(String run) {
        TaskSpec spec = read(run);
        boolean isExempt =
                spec.kind().equals(TaskSpec.IMAGE) && !parse(run).toMap().containsKey(IMAGE_HEALTH);
        return isExempt ? spec.set(TaskOption.NO_HEALTHCHECK, true) : spec;
    }

    private static TaskSpec parse(String run) {
        try {
            TaskSpec spec = TaskSpec.of(JSON.readValue(
                    EncodedTaskSpec.of(run).forNodes(), new TypeReference<Map<String, List<String>>>() {}));
            // These accessors parse lazily. Call them now, so that an invalid value fails here rather than later, when
            // tasks are listed or run.
            var _ = List.of(spec.secrets(), spec.cpus(), spec.memory(), spec.round(), spec.stopGrace(), spec.restart());
            TaskOption.all().forEach(spec::all);
            return spec;
        } catch (JacksonException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "the task specification is in a format that this version cannot read", e);
        }
    }
}
