package io.dunlin.swarm.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of a {@link ServiceSpec}, used both in control requests and in the cluster state. Only the name is required:
 *
 * <pre>{@code
 * {"name":"web","vips":["10.0.0.80"],"ports":["80:8080","53/udp"],"mode":"vip","strategy":"least-flows","prefersLocal":true,
 *  "health":"tcp:8080","intervalMillis":5000,"timeoutMillis":2000,"retries":3}
 * }</pre>
 *
 * <p>The names and the order of the components are part of the stored format. {@link ServiceSpec#timeouts} are not included.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ServiceJson(
        @JsonProperty(required = true) String name,
        List<String> vips,
        List<String> ports,
        @Nullable String mode,
        @Nullable String strategy,
        boolean prefersLocal,
        @Nullable String health,
        @Nullable Long intervalMillis,
        @Nullable Long timeoutMillis,
        @Nullable Integer retries) {
    public ServiceJson {
        vips = vips == null ? List.of() : List.copyOf(vips);
        ports = ports == null ? List.of() : List.copyOf(ports);
    }

    public static ServiceJson of(ServiceSpec spec) {
        HealthCheck health = spec.health();
        return new ServiceJson(
                spec.name(),
                spec.vips().stream().map(IpAddress::toString).toList(),
                spec.ports().stream().map(ServicePort::toString).toList(),
                spec.mode().text(),
                spec.strategy().text(),
                spec.prefersLocal(),
                health == null ? null : health.text(),
                health == null ? null : health.interval().toMillis(),
                health == null ? null : health.timeout().toMillis(),
                health == null ? null : health.retries());
    }

    public ServiceJson withoutVips() {
        return new ServiceJson(
                name, List.of(), ports, mode, strategy, prefersLocal, health, intervalMillis, timeoutMillis, retries);
    }

    /**
     * Parses and validates the fields.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public ServiceSpec toSpec() {
        ServiceSpec spec = ServiceSpec.named(name);
        for (String vip : vips) {
            spec = spec.vip(vip);
        }
        for (String port : ports) {
            spec = spec.port(ServicePort.parse(port));
        }
        spec = mode == null || Service.Mode.parse(mode) == Service.Mode.VIP ? spec : spec.dnsRoundRobin();
        spec = strategy == null ? spec : spec.strategy(Strategy.parse(strategy));
        spec = prefersLocal ? spec.preferLocal() : spec;
        return new HealthCheckOptions(health, duration(intervalMillis), duration(timeoutMillis), retries).of(spec);
    }

    private static @Nullable Duration duration(@Nullable Long millis) {
        return millis == null ? null : Duration.ofMillis(millis);
    }
}
