package io.dunlin.swarm.manage;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.service.stored.PolicyCodec;
import io.dunlin.swarm.service.stored.PortCodec;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.swarm.service.stored.ServiceTasks;
import io.dunlin.swarm.service.stored.TaskCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The result of parsing a service's stored settings on a best-effort basis. Settings can be unreadable for two reasons:
 * an earlier release committed values that it could not read back, or a later release wrote values that this release
 * does not support. Each unreadable part is replaced with a placeholder, so that the service can still be listed and
 * removed.
 *
 * @param error the reason why a part is unreadable; empty if all parts are readable
 */
record StoredService(
        ServiceSpec spec,
        List<PublishedPort> published,
        Optional<TaskSpec> tasks,
        Replicas replicas,
        Map<String, String> labels,
        Map<String, String> annotations,
        AccessPolicy policy,
        String error) {
    /** The placeholder for an unreadable task specification. */
    private static final TaskSpec UNREADABLE = TaskSpec.of("unknown", "(unreadable)");

    static StoredService read(ServiceEntry service) {
        var errors = new ArrayList<String>();
        ServiceSpec spec =
                read(() -> ServiceCodec.requestedSpec(service), () -> ServiceSpec.named(service.name()), errors);
        List<PublishedPort> published = read(() -> List.copyOf(PortCodec.of(service)), List::of, errors);
        Optional<TaskSpec> tasks = Optional.ofNullable(service.settings().get(ServiceKeys.RUN))
                .map(run -> read(() -> TaskCodec.read(run), () -> UNREADABLE, errors));
        int count = (int) ServiceTasks.count(service, 0);
        Replicas replicas = tasks.isEmpty()
                ? Replicas.of(0)
                : read(() -> TaskCodec.replicas(ServiceTasks.of(service)), () -> Replicas.of(count), errors);
        return new StoredService(
                spec,
                published,
                tasks,
                replicas,
                ServiceCodec.labels(service),
                ServiceCodec.annotations(service),
                read(() -> PolicyCodec.read(service), () -> PolicyCodec.readablePart(service), errors),
                errors.isEmpty() ? "" : errors.getFirst());
    }

    /** Returns the service's definition, without its network. */
    ServiceDefinition definition() {
        ServiceDefinition plain = ServiceDefinition.of(spec)
                .published(published)
                .labels(labels)
                .annotations(annotations)
                .policy(policy);
        return tasks.map(each -> plain.tasks(each).replicas(replicas)).orElse(plain);
    }

    /**
     * Parses a stored task specification for display in a task listing. Returns a placeholder if the specification is
     * unreadable.
     */
    static TaskSpec task(String run) {
        return read(() -> TaskCodec.read(run), () -> UNREADABLE, new ArrayList<>());
    }

    private static <T> T read(Supplier<T> part, Supplier<T> substitute, List<String> errors) {
        try {
            return part.get();
        } catch (RuntimeException e) {
            errors.add(FailureLog.describe(e));
            return substitute.get();
        }
    }
}
