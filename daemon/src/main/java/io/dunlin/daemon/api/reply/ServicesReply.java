package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceStatus;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The reply that lists the services known to a node.
 *
 * @param services the services, ordered by network and then by name
 */
public record ServicesReply(List<Service> services) {
    /**
     * The value of the {@code maker} (creator) field for a service created by the swarm managers. The value is not a
     * valid node name, so it cannot collide with the name of a real node.
     */
    public static final String SWARM = "the swarm";

    public ServicesReply {
        services = List.copyOf(services);
    }

    /**
     * A service.
     *
     * @param mode {@code vip} or {@code dnsrr}
     * @param ports the service's ports, such as {@code 80:8080/tcp}; empty for all ports
     * @param strategy {@code round-robin}, {@code least-flows} or {@code client-hash}
     * @param health the health check, or null if every attached backend counts as healthy
     * @param maker the node that created the service, or {@link #SWARM}
     * @param nodes the nodes that announce the service
     * @param endpoint the published ports, or null if the replying node's version does not report them
     * @param tasks the tasks that the swarm runs for the service, or null if there are none
     */
    public record Service(
            String network,
            String name,
            String mode,
            List<String> vips,
            List<String> ports,
            String strategy,
            boolean prefersLocal,
            @Nullable Health health,
            String maker,
            List<String> nodes,
            List<Backend> backends,
            @JsonProperty(PublishedPorts.NAME) @Nullable PublishedPorts endpoint,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Tasks tasks) {
        public Service {
            vips = List.copyOf(vips);
            ports = List.copyOf(ports);
            nodes = List.copyOf(nodes);
            backends = List.copyOf(backends);
        }

        /** Creates the reply entry for a service that has no swarm tasks. */
        public static Service of(String network, ServiceStatus status, List<PublishedPort> published) {
            return of(network, status, published, null);
        }

        /** Creates the reply entry for a swarm service. */
        public static Service of(SwarmService service, List<PublishedPort> published) {
            var status = new ServiceStatus(service.spec(), SWARM, service.nodes(), service.backends());
            return of(
                    service.network(),
                    status,
                    published,
                    service.tasks().map(spec -> Tasks.of(service, spec)).orElse(null));
        }

        private static Service of(
                String network, ServiceStatus status, List<PublishedPort> published, @Nullable Tasks tasks) {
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
                    status.backends().stream().map(Backend::of).toList(),
                    PublishedPorts.of(published),
                    tasks);
        }
    }

    /**
     * A summary of a swarm service's tasks. Environment variables are omitted, because they may contain passwords.
     *
     * @param kind {@code program} or {@code image}
     * @param runs the program or image, followed by its arguments
     * @param running the number of running tasks
     * @param replicas the desired number of tasks, or null for a global service (one task per node)
     * @param waitsFor the reason why fewer tasks are running than desired, or empty if the managers report no reason
     * @param secrets the secrets that the tasks receive, in {@code --secret} syntax
     */
    public record Tasks(
            String kind,
            List<String> runs,
            int running,
            @Nullable Integer replicas,
            List<String> constraints,
            String waitsFor,

            @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_EMPTY)
            List<String> secrets) {
        public Tasks {
            runs = List.copyOf(runs);
            constraints = List.copyOf(constraints);
            secrets = List.copyOf(secrets);
        }

        static Tasks of(SwarmService service, TaskSpec spec) {
            Replicas replicas = service.replicas();
            return new Tasks(
                    spec.kind(),
                    spec.command(),
                    service.running(),
                    replicas.isOnEveryNode() ? null : replicas.count(),
                    replicas.constraints(),
                    service.waitsFor(),
                    spec.secrets().stream().map(TaskSecret::toString).toList());
        }
    }

    /** The health check configuration for a service's backends. */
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
     */
    public record Backend(String name, String node, List<String> addresses, int weight, String state, int flows) {
        public Backend {
            addresses = List.copyOf(addresses);
        }

        static Backend of(ServiceStatus.BackendStatus status) {
            return new Backend(
                    status.name(),
                    status.node(),
                    status.addresses().stream().map(IpAddress::toString).toList(),
                    status.weight(),
                    status.state().name().toLowerCase(Locale.ROOT),
                    status.flows());
        }
    }
}
