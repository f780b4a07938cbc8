package io.dunlin.daemon.api.spec;

import static io.dunlin.swarm.TaskOption.HEALTH_CMD;
import static io.dunlin.swarm.TaskOption.HEALTH_INTERVAL;
import static io.dunlin.swarm.TaskOption.HEALTH_RETRIES;
import static io.dunlin.swarm.TaskOption.HEALTH_TIMEOUT;

import io.dunlin.lb.Strategy;
import io.dunlin.node.HealthCheck;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a request sets on a new service or changes on an existing one, apart from a new service's load
 * balancing.
 *
 * @param tasks the change to the task settings, or null for none
 * @param labels the labels to add or replace
 * @param withoutLabels the keys of the labels to remove
 * @param registryAuth the credentials for pulling the image, or null to keep the stored ones
 * @param access the change to the access rules
 * @param strategy the new load-balancing strategy of an existing service, or null to keep it
 */
public record ServiceChange(
        PublishedChange ports,
        @Nullable TaskChange tasks,
        Map<String, String> labels,
        List<String> withoutLabels,
        @Nullable RegistryLogin registryAuth,
        AccessChange access,
        @Nullable Strategy strategy) {
    public static final ServiceChange NONE = of(PublishedChange.NONE, null);

    /** Returns a change to the published ports and the task settings only. */
    public static ServiceChange of(PublishedChange ports, @Nullable TaskChange tasks) {
        return new ServiceChange(ports, tasks, Map.of(), List.of(), null, AccessChange.NONE, null);
    }

    public ServiceChange registryAuth(@Nullable RegistryLogin other) {
        return new ServiceChange(ports, tasks, labels, withoutLabels, other, access, strategy);
    }

    /**
     * Returns a copy in which the tag of any new image is resolved to a digest. Blocks while the registry is asked.
     *
     * @param digests returns the digest of an image, for which it may use the credentials
     */
    public ServiceChange resolved(
            BiFunction<String, Optional<RegistryCredentials>, Optional<String>> digests, boolean isUpdate) {
        if (tasks == null) {
            return this;
        }
        Optional<RegistryCredentials> credentials =
                BadInput.validated(() -> Optional.ofNullable(registryAuth).map(RegistryLogin::toCredentials));
        TaskWorkload workload = tasks.workload().resolved(image -> digests.apply(image, credentials), isUpdate);
        return new ServiceChange(
                ports, tasks.workload(workload), labels, withoutLabels, registryAuth, access, strategy);
    }

    /**
     * Completes the definition of a new service.
     *
     * @throws BadInput if a value is invalid
     */
    public ServiceDefinition create(ServiceDefinition plain) {
        ServiceDefinition service = plain.published(ports.added())
                .policy(access.applyTo(plain.spec().name(), plain.policy()));
        return withMetadata(tasks == null ? service : with(service, tasks.create()));
    }

    /**
     * Returns the definition of an existing service after this change.
     *
     * @throws BadInput if a value is invalid
     */
    public ServiceDefinition applyTo(ServiceDefinition before) {
        String name = before.spec().name();
        ServiceDefinition service = before.spec(
                        strategy == null ? before.spec() : before.spec().strategy(strategy))
                .published(ports.applyTo(name, before.published()))
                .policy(access.applyTo(name, before.policy()));
        return BadInput.validated(() -> withMetadata(tasks == null ? service : withHealthAndTasks(service, tasks)));
    }

    /**
     * Applies a task change. The health interval, timeout and retries configure the service's TCP or UDP check if it
     * has one. They then become task options only if there is a health command too, so that no task is replaced
     * needlessly.
     */
    private static ServiceDefinition withHealthAndTasks(ServiceDefinition service, TaskChange change) {
        HealthCheck check = service.spec().health();
        if (check == null) {
            return withTasks(service, change);
        }
        TaskOptionChange options = change.optionChange();
        ServiceDefinition checked = service.spec(service.spec().health(withTiming(check, options)));
        boolean hasCommand = !options.values(HEALTH_CMD).isEmpty()
                || service.tasks().flatMap(spec -> spec.get(HEALTH_CMD)).isPresent();
        TaskChange rest = hasCommand ? change : change.withoutHealthTiming();
        return rest.equals(TaskChange.NONE) ? checked : withTasks(checked, rest);
    }

    /** Changes the timing of a TCP or UDP check. Removing an option restores its default. */
    private static HealthCheck withTiming(HealthCheck before, TaskOptionChange options) {
        HealthCheck defaults = HealthCheck.parse(before.text());
        HealthCheck check = options.removes(HEALTH_INTERVAL) ? before.interval(defaults.interval()) : before;
        for (Duration interval : options.values(HEALTH_INTERVAL)) {
            check = check.interval(interval);
        }
        if (options.removes(HEALTH_TIMEOUT)) { // The default timeout depends on the interval.
            check = check.timeout(defaults.interval(check.interval()).timeout());
        }
        for (Duration timeout : options.values(HEALTH_TIMEOUT)) {
            check = check.timeout(timeout);
        }
        check = options.removes(HEALTH_RETRIES) ? check.retries(defaults.retries()) : check;
        for (int retries : options.values(HEALTH_RETRIES)) {
            check = check.retries(retries);
        }
        return check;
    }

    private static ServiceDefinition withTasks(ServiceDefinition service, TaskChange change) {
        TaskSpec before = service.tasks()
                .orElseThrow(() -> new BadInput("service " + service.spec().name()
                        + " has no tasks to update: its backends were attached individually"));
        return with(service, change.applyTo(new TaskChange.Tasks(before, service.replicas())));
    }

    private static ServiceDefinition with(ServiceDefinition service, TaskChange.Tasks tasks) {
        return service.tasks(tasks.spec()).replicas(tasks.replicas());
    }

    private ServiceDefinition withMetadata(ServiceDefinition service) {
        var all = new TreeMap<>(service.labels());
        withoutLabels.forEach(all::remove);
        all.putAll(labels);
        if (registryAuth == null) {
            return service.labels(all);
        }
        if (service.tasks().filter(spec -> spec.kind().equals(TaskSpec.IMAGE)).isEmpty()) {
            throw new BadInput("registry credentials apply only to images, and service "
                    + service.spec().name() + " runs none: remove them");
        }
        return service.labels(all).registryCredentials(registryAuth.toCredentials());
    }
}
