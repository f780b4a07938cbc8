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
 * The services that a node knows, as they travel.
 *
 * @param services by network, then by name
 */
public record ServicesReply(List<Service> services) {
    /** The maker of services that managers decided on. No node can have this name. */
    public static final String SWARM = "the swarm";

    public ServicesReply {
        services = List.copyOf(services);
    }

    /**
     * A service.
     *
     * @param mode vip or dnsrr
     * @param ports as they are given: 80:8080/tcp; none: all
     * @param strategy round-robin, least-flows or client-hash
     * @param health as it is given; null: backends are healthy as long as they are attached
     * @param maker the node that made it
     * @param nodes those that tell of it
     * @param endpoint how it is reached from outside the overlay; null: the node that was asked knows nothing of that
     * @param tasks what the swarm runs for it; null: nothing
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

        /** Describes a service that runs no tasks. */
        public static Service of(String network, ServiceStatus status, List<PublishedPort> published) {
            return of(network, status, published, null);
        }

        /** Describes a service of a swarm. */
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
     * What the swarm runs for a service. Variables are left out, as they may have secrets.
     *
     * @param kind program or image
     * @param runs with its arguments
     * @param running how many tasks run
     * @param replicas how many are wanted; null: one on every node
     * @param waitsFor why there are fewer; empty: managers know of no reason
     * @param secrets which files its tasks get, as {@code --secret} takes them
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

    /** How backends are asked. */
    public record Health(String check, long intervalMillis, long timeoutMillis, int retries) {
        static Health of(HealthCheck check) {
            return new Health(
                    check.text(), check.interval().toMillis(), check.timeout().toMillis(), check.retries());
        }
    }

    /**
     * One that stands behind it.
     *
     * @param state healthy, draining or unhealthy
     * @param flows of clients on the node that was asked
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
