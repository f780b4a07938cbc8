package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.COMMAND;
import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dunlin.daemon.api.reply.OutputReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.spec.AccessChange;
import io.dunlin.daemon.api.spec.Confidential;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.RegistryLogin;
import io.dunlin.daemon.api.spec.ServiceChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.lb.Strategy;
import io.dunlin.node.ServiceSpec;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.service.ServiceJson;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The control API requests for services and their tasks. The {@code network} field may be null if the network is
 * unambiguous.
 */
public final class ServiceRequests {
    private ServiceRequests() {}

    /** Lists the services known to the node. */
    @Operation(name = "services", kind = QUERY)
    public record ListServices() implements Request<ServicesReply> {}

    /** Returns one service. */
    @Operation(name = "inspect-service", kind = QUERY)
    public record InspectService(
            @Nullable String network,
            @JsonProperty(required = true) String service) implements Request<ServicesReply> {}

    /**
     * Creates a service and returns it.
     *
     * @param publish the host ports to publish, such as {@code 8080:80}
     * @param tasks the specification of the service's swarm tasks, or null if its backends are attached manually
     * @param allowFrom the access rules, such as {@code api:5432}; without any, the service accepts everything
     * @param allowMode {@code enforce}, which is the default, or {@code audit}
     */
    @Operation(name = "create-service", kind = COMMAND)
    public record CreateService(
            @Nullable String network,
            @JsonProperty(required = true) ServiceJson service,
            List<String> publish,
            @Nullable TaskChange tasks,
            Map<String, String> labels,
            @Confidential @Nullable RegistryLogin registryAuth,
            List<String> allowFrom,
            @Nullable String allowMode)
            implements Request<ServicesReply> {
        public static CreateService of(@Nullable String network, ServiceSpec service, ServiceChange settings) {
            return new CreateService(
                    network,
                    ServiceJson.of(service),
                    PublishedChange.format(settings.ports().added()),
                    settings.tasks(),
                    settings.labels(),
                    settings.registryAuth(),
                    settings.access().allowFrom(),
                    settings.access().allowMode());
        }

        /** Returns the settings besides the {@link #service} itself. */
        public ServiceChange change() {
            var ports = new PublishedChange(PublishedChange.parse(publish), List.of());
            return new ServiceChange(
                    ports, tasks, labels, List.of(), registryAuth, AccessChange.of(allowFrom, allowMode), null);
        }
    }

    /**
     * Updates a service's published ports, labels, access rules, strategy or task settings in one step, and returns the
     * service. The reply is empty if {@code allowAll} has removed the rules of a service that no longer exists.
     *
     * @param tasks the update to the task settings, or null for none; swarm only
     * @param rollback whether to roll back to the previous task specification; swarm only
     * @param fullRollback whether to restore the whole previous definition, which excludes other changes; swarm only
     * @param strategy the new load-balancing strategy, or null to keep it; swarm only
     */
    @Operation(name = "update-service", kind = COMMAND)
    public record UpdateService(
            @Nullable String network,
            @JsonProperty(required = true) String service,
            List<String> publishAdd,
            List<String> publishRemove,
            @Nullable TaskChange tasks,
            boolean rollback,
            boolean fullRollback,
            @Nullable String strategy,
            Map<String, String> labels,
            List<String> withoutLabels,
            @Confidential @Nullable RegistryLogin registryAuth,
            @JsonUnwrapped AccessChange access)
            implements Request<ServicesReply> {
        public static UpdateService of(
                @Nullable String network, String service, PublishedChange ports, @Nullable TaskChange tasks) {
            return of(network, service, ServiceChange.of(ports, tasks));
        }

        public static UpdateService of(@Nullable String network, String service, ServiceChange change) {
            return of(network, service, change, false, false);
        }

        private static UpdateService of(
                @Nullable String network, String service, ServiceChange change, boolean rollback, boolean isFull) {
            Strategy strategy = change.strategy();
            return new UpdateService(
                    network,
                    service,
                    PublishedChange.format(change.ports().added()),
                    PublishedChange.format(change.ports().removed()),
                    change.tasks(),
                    rollback,
                    isFull,
                    strategy == null ? null : strategy.text(),
                    change.labels(),
                    change.withoutLabels(),
                    change.registryAuth(),
                    change.access());
        }

        public static UpdateService rollBack(@Nullable String network, String service, boolean isFull) {
            return of(network, service, ServiceChange.NONE, !isFull, isFull);
        }

        /** Returns the requested change, apart from the rollback. */
        public ServiceChange change() {
            var ports = new PublishedChange(PublishedChange.parse(publishAdd), PublishedChange.parse(publishRemove));
            Strategy parsed = BadInput.validated(() -> strategy == null ? null : Strategy.parse(strategy));
            return new ServiceChange(ports, tasks, labels, withoutLabels, registryAuth, access, parsed);
        }
    }

    /** Removes a service and returns its state before the removal. */
    @Operation(name = "remove-service", kind = COMMAND)
    public record RemoveService(
            @Nullable String network,
            @JsonProperty(required = true) String service) implements Request<ServicesReply> {}

    /**
     * Starts or cancels connection draining for a backend on this node, and returns the service. Exactly one of
     * {@code millis} and {@code resume} must be set.
     *
     * @param millis the drain timeout in milliseconds, from 0 to 24 hours, after which the remaining connections are
     *     reset
     */
    @Operation(name = "drain", kind = COMMAND)
    public record DrainBackend(
            @Nullable String network,
            @JsonProperty(required = true) String service,
            @JsonProperty(required = true) String backend,
            @Nullable Long millis,
            boolean resume)
            implements Request<ServicesReply> {}

    /** Lists a swarm service's current and finished tasks. */
    @Operation(name = "tasks", kind = QUERY)
    public record ListTasks(
            @Nullable String network,
            @JsonProperty(required = true) String service) implements Request<TasksReply> {}

    /**
     * Returns the log output of a service's tasks on all nodes.
     *
     * @param lines the number of trailing lines to return for a task that has no entry in {@code positions}, or null
     *     for the maximum
     * @param positions the log cursors from an earlier reply, keyed by task ID; reading continues from there
     */
    @Operation(name = "task-output", kind = COMMAND)
    public record GetTaskOutput(
            @Nullable String network,
            @JsonProperty(required = true) String service,
            @Nullable Integer lines,
            Map<String, String> positions)
            implements Request<OutputReply> {}
}
