package io.dunlin.swarm.service.stored;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.EncodedTaskSpec;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.DesiredTasks;
import io.dunlin.swarm.spec.OptionKeys;
import io.dunlin.swarm.spec.ProgramUsers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts a task specification to and from its stored text: the header of {@link EncodedTaskSpec}, and then JSON. */
public final class TaskCodec {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /**
     * The key that marks an image's specification as subject to the image's {@code HEALTHCHECK}. Version 0.2.0 ignored
     * that check, so a service that it stored may work although the check fails. Such a service gets the mark with its
     * next rolling update, which pauses if the check fails.
     */
    private static final String IMAGE_HEALTH = "imageHealth";

    /**
     * The key that marks a program's specification as having the default user. The text also names that user, so that a
     * node of version 0.7.0, which preserves the key and ignores it, does not run the program as root. A program that was
     * stored without any user keeps running as root.
     */
    private static final String DEFAULT_USER = "defaultUser";

    private static final String USER = "user";

    private TaskCodec() {}

    /**
     * Returns the desired state of a new service without registry credentials.
     *
     * @throws IllegalArgumentException if a constraint or preference is invalid, or the service is too large
     */
    public static DesiredTasks of(TaskSpec spec, Replicas replicas) {
        return ReplicasCodec.of(write(spec, false), spec.kind(), replicas);
    }

    /**
     * Returns the desired state for an existing entry. An unchanged specification keeps its stored text, because any
     * difference would start a rolling update.
     *
     * @param hasCredentials whether the service has registry credentials, which the text's level reflects
     */
    public static DesiredTasks update(ServiceEntry service, TaskSpec spec, Replicas replicas, boolean hasCredentials) {
        boolean isUnchanged = service.hasTasks() && read(service.run()).equals(spec);
        return ReplicasCodec.of(isUnchanged ? service.run() : write(spec, hasCredentials), spec.kind(), replicas);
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
        // Tasks are compared by their text, so its level must be the one that managers of version 0.7.0 write.
        int level = hasOptions || hasCredentials ? ClusterState.EXTENDED_LEVEL : 0;
        if (spec.all(TaskOption.MOUNT).stream().anyMatch(TaskCodec::hasPluginVolumeName)) {
            level = ClusterState.VOLUME_NAMES_LEVEL;
        }
        var values = new TreeMap<>(spec.toMap());
        if (spec.kind().equals(TaskSpec.IMAGE)) {
            values.put(IMAGE_HEALTH, List.of());
        }
        if (isProgramWithoutUser(spec)) {
            values.put(USER, List.of(ProgramUsers.DEFAULT));
            values.put(DEFAULT_USER, List.of());
        }
        try {
            return new EncodedTaskSpec(secrets, networks, level, JSON.writeValueAsString(values)).text();
        } catch (JacksonException e) {
            throw new IllegalStateException("cannot serialize a map of strings as JSON", e);
        }
    }

    /** Returns whether a volume's name is neither a template nor one that Docker's local volume driver accepts. */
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
        TaskSpec stored = parse(run);
        var values = new TreeMap<>((isProgramWithoutUser(stored) ? stored.user(ProgramUsers.ROOT) : stored).toMap());
        values.remove(IMAGE_HEALTH);
        if (values.remove(DEFAULT_USER) != null) {
            values.remove(USER, List.of(ProgramUsers.DEFAULT));
        }
        return TaskSpec.of(values);
    }

    private static boolean isProgramWithoutUser(TaskSpec spec) {
        return spec.kind().equals(TaskSpec.PROGRAM) && spec.user().isEmpty();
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
