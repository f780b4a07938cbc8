package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.internal.AvoidedPort;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.ServiceStatus.BackendStatus;
import io.dunlin.swarm.SwarmService;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The reply that lists the services known to a node.
 *
 * @param services the services, ordered by name in a swarm, and otherwise by network and then by name
 */
public record ServicesReply(List<Service> services) {
    /**
     * The value of the {@code maker} (creator) field for a service created by the swarm managers. The value is not a
     * valid node name, so it cannot collide with the name of a real node.
     */
    public static final String SWARM = "the swarm";

    /**
     * A service.
     *
     * @param mode {@code vip} or {@code dnsrr}
     * @param ports the service's ports, such as {@code 80:8080/tcp}; empty for all ports
     * @param strategy {@code round-robin}, {@code least-flows} or {@code client-hash}
     * @param health the health check, or null if every attached backend counts as healthy
     * @param maker the node that created the service, or {@link #SWARM}
     * @param nodes the nodes that announce the service
     * @param endpoint the published ports
     * @param tasks the tasks that the swarm runs for the service, or null if there are none
     * @param id the ID of a swarm service, or null outside a swarm
     * @param networks all networks of a swarm service, starting with {@code network}
     * @param access the access rules, or null if the service accepts everything
     */
    public record Service(
            String network,
            String name,
            String mode,
            List<String> vips,
            List<String> ports,
            String strategy,
            boolean prefersLocal,

            @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable
            Health health,

            String maker,
            List<String> nodes,
            List<Backend> backends,
            @JsonProperty(PublishedPorts.NAME) PublishedPorts endpoint,

            @Nullable ServiceTasks tasks,

            @Nullable String id,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> labels,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Network> networks,

            @Nullable ServiceAccess access) {
        public Service {
            labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
        }

        /** Creates the reply entry for a service outside a swarm. */
        public static Service of(
                String network,
                ServiceStatus status,
                List<PublishedPort> published,
                Function<BackendStatus, Backend> describe,
                @Nullable ServiceAccess access) {
            return of(network, status, published, describe, access, null);
        }

        /** Creates the reply entry for a swarm service. */
        public static Service of(
                SwarmService service,
                List<PublishedPort> published,
                Function<BackendStatus, Backend> describe,
                @Nullable ServiceAccess access) {
            var status = new ServiceStatus(service.spec(), SWARM, service.nodes(), service.backends());
            return of(service.network(), status, published, describe, access, service);
        }

        private static Service of(
                String network,
                ServiceStatus status,
                List<PublishedPort> published,
                Function<BackendStatus, Backend> describe,
                @Nullable ServiceAccess access,
                @Nullable SwarmService swarm) {
            var spec = status.spec();
            HealthCheck health = spec.health();
            return new Service(
                    network,
                    spec.name(),
                    spec.mode().text(),
                    spec.vips().stream().map(IpAddress::toString).toList(),
                    spec.ports().stream().map(Object::toString).toList(),
                    spec.strategy().text(),
                    spec.prefersLocal(),
                    health == null ? null : Health.of(health),
                    status.maker(),
                    status.nodes(),
                    status.backends().stream().map(describe).toList(),
                    PublishedPorts.of(published),
                    swarm == null
                            ? null
                            : swarm.tasks()
                                    .map(tasks -> ServiceTasks.of(swarm, tasks))
                                    .orElse(null),
                    swarm == null ? null : swarm.id(),
                    swarm == null ? Map.of() : swarm.labels(),
                    swarm == null
                            ? List.of()
                            : swarm.networks().stream().map(Network::of).toList(),
                    access);
        }
    }

    /**
     * A service's presence in one network.
     *
     * @param aliases the service's further names in this network
     */
    public record Network(String name, List<String> aliases, List<String> vips) {
        static Network of(SwarmService.Network network) {
            return new Network(
                    network.name(),
                    network.aliases(),
                    network.vips().stream().map(IpAddress::toString).toList());
        }
    }

    public record Health(String check, long intervalMillis, long timeoutMillis, int retries) {
        static Health of(HealthCheck check) {
            return new Health(
                    check.text(), check.interval().toMillis(), check.timeout().toMillis(), check.retries());
        }
    }

    /**
     * A backend of a service.
     *
     * @param state {@code healthy}, {@code draining} or {@code unhealthy}
     * @param flows the number of flows to this backend from clients on the replying node
     * @param readiness {@code starting}, or a text such as {@code ready except on 443/tcp}; null if the state says all
     * @param avoided the ports on which the replying node avoids the backend, such as {@code 80/tcp (refused)}, or null
     */
    public record Backend(
            String name,
            String node,
            List<String> addresses,
            int weight,
            String state,
            int flows,

            @Nullable String readiness,

            @JsonSetter(nulls = Nulls.SET) @Nullable List<String> avoided) {
        public static Backend of(BackendStatus status, Readiness readiness, List<AvoidedPort> avoided) {
            return new Backend(
                    status.name(),
                    status.node(),
                    status.addresses().stream().map(IpAddress::toString).toList(),
                    status.weight(),
                    status.state().name().toLowerCase(Locale.ROOT),
                    status.flows(),
                    readiness.equals(Readiness.READY) ? null : readiness.toString(),
                    avoided.isEmpty()
                            ? null
                            : avoided.stream().map(AvoidedPort::toString).toList());
        }
    }
}
