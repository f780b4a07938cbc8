package io.dunlin.swarm.overlay;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.cluster.scheduler.Constraint;
import io.dunlin.cluster.scheduler.ServiceTasks;
import io.dunlin.cluster.state.EncodedTaskSpec;
import io.dunlin.cluster.state.Resources;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import java.util.List;
import java.util.Map;

/**
 * Converts a service's task settings to and from the cluster state. The managers interpret the replica count, placement
 * and update policy. The task specification is stored as JSON that is opaque to the managers and is parsed by the
 * nodes.
 */
public final class TaskSettings {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int MILLI = 1000;

    private TaskSettings() {}

    /**
     * Converts a task specification and its scheduling settings to their cluster state representation.
     *
     * @throws IllegalArgumentException if a placement constraint is invalid, or the replica count is too high
     */
    public static ServiceTasks of(TaskSpec spec, Replicas replicas) {
        Replicas.Exchange exchange = replicas.exchange();
        return new ServiceTasks(
                write(spec),
                spec.kind(),
                replicas.isOnEveryNode() ? ServiceTasks.GLOBAL : replicas.count(),
                replicas.constraints().stream().map(Constraint::parse).toList(),
                replicas.spread(),
                new Resources(Math.round(replicas.reservedCpus() * MILLI), replicas.reservedMemory()),
                replicas.mostOnNode(),
                new ServiceTasks.UpdateConfig(
                        exchange.atATime(), exchange.pause(), exchange.isStartFirst(), exchange.isTakenBack()));
    }

    /** Returns the stored scheduling settings. */
    public static Replicas replicas(ServiceTasks tasks) {
        Replicas replicas = tasks.isGlobal() ? Replicas.onEveryNode() : Replicas.of(tasks.replicas());
        for (Constraint constraint : tasks.constraints()) {
            replicas = replicas.constraint(constraint.toString());
        }
        for (String key : tasks.spread()) {
            replicas = replicas.spread(key);
        }
        ServiceTasks.UpdateConfig updateConfig = tasks.updateConfig();
        return replicas.reserve(
                        (double) tasks.reserved().milliCpus() / MILLI,
                        tasks.reserved().memoryBytes())
                .mostOnNode(tasks.maxPerNode())
                .exchange(new Replicas.Exchange(
                        updateConfig.parallelism(),
                        updateConfig.delay(),
                        updateConfig.isStartFirst(),
                        updateConfig.isRollbackOnFailure()));
    }

    private static String write(TaskSpec spec) {
        try {
            List<String> secrets =
                    spec.secrets().stream().map(TaskSecret::source).distinct().toList();
            return new EncodedTaskSpec(secrets, JSON.writeValueAsString(spec.toMap())).text();
        } catch (JacksonException e) {
            throw new IllegalStateException("cannot serialize a map of strings as JSON", e);
        }
    }

    /**
     * Parses a stored task specification.
     *
     * @throws IllegalArgumentException if any part is invalid; the message does not quote the input
     */
    public static TaskSpec read(String run) {
        try {
            TaskSpec spec = TaskSpec.of(JSON.readValue(
                    EncodedTaskSpec.of(run).forNodes(), new TypeReference<Map<String, List<String>>>() {}));
            // These accessors parse lazily. Call them now, so that an invalid value fails here rather than later, when
            // tasks are listed or run.
            var _ = List.of(spec.secrets(), spec.cpus(), spec.memory(), spec.round(), spec.stopGrace(), spec.restart());
            return spec;
        } catch (JacksonException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "the task specification is in a format that this version cannot read", e);
        }
    }
}
