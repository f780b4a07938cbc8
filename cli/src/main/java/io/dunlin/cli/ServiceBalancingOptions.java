package io.dunlin.cli;

import io.dunlin.cli.service.TaskFlags;
import io.dunlin.common.text.GoDuration;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.ServiceSpec;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.service.HealthCheckOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code service create} that configure the virtual IP, the load balancing and the TCP or UDP check. */
final class ServiceBalancingOptions {
    @Option(
            names = "--port",
            paramLabel = "PORT[:TARGET][/udp]",
            description =
                    "Expose PORT on the virtual IP and forward it to port TARGET of the backends. Repeatable. Default: all ports.")
    private List<String> ports = new ArrayList<>();

    @Option(
            names = "--vip",
            paramLabel = "ADDRESS",
            description = "Set the virtual IP. Repeat for the other IP version. Default: one address from each subnet.")
    private List<String> vips = new ArrayList<>();

    @Option(
            names = "--endpoint-mode",
            paramLabel = "vip|dnsrr",
            description =
                    "Set whether the service name resolves to a virtual IP (vip) or to the backends (dnsrr, DNS round-robin). Default: vip.")
    private @Nullable String endpointMode;

    @Option(
            names = "--strategy",
            paramLabel = "round-robin|least-flows|client-hash",
            description = "Set the load-balancing strategy for new connections. Default: round-robin.")
    private String strategy = "round-robin";

    @Option(names = "--prefer-local", description = "Prefer healthy backends on the client's node.")
    private boolean prefersLocal;

    @Option(
            names = "--health",
            paramLabel = "tcp:PORT|udp:PORT",
            description =
                    "Enable a health check. A backend is healthy if it accepts a TCP connection or replies to a UDP datagram on this port."
                            + " For this check, --health-interval defaults to 5s, --health-timeout to 2s and --health-retries to 3.")
    private @Nullable String health;

    boolean hasHealthCheck() {
        return health != null;
    }

    /**
     * Returns the service's specification.
     *
     * @param defaultEndpointMode the endpoint mode if {@code --endpoint-mode} is absent
     * @param timing the flags with the check's interval, timeout and retries, or null if those apply only to tasks
     * @throws IllegalArgumentException if an option is invalid
     */
    ServiceSpec spec(String name, String defaultEndpointMode, @Nullable TaskFlags timing) {
        ServiceSpec spec = ServiceSpec.named(name).strategy(Strategy.parse(strategy));
        for (String vip : vips) {
            spec = spec.vip(vip);
        }
        for (String port : ports) {
            spec = spec.port(ServicePort.parse(port));
        }
        Service.Mode mode = Service.Mode.parse(Objects.requireNonNullElse(endpointMode, defaultEndpointMode));
        spec = mode == Service.Mode.VIP ? spec : spec.dnsRoundRobin();
        spec = prefersLocal ? spec.preferLocal() : spec;
        if (timing == null) {
            return spec;
        }
        Duration interval = value(timing, TaskOption.HEALTH_INTERVAL, GoDuration::parse);
        Duration timeout = value(timing, TaskOption.HEALTH_TIMEOUT, GoDuration::parse);
        Integer retries = value(timing, TaskOption.HEALTH_RETRIES, TaskOption.HEALTH_RETRIES::parse);
        return new HealthCheckOptions(health, interval, timeout, retries).of(spec);
    }

    private static <T> @Nullable T value(TaskFlags flags, TaskOption<T> option, Function<String, T> parser) {
        try {
            return flags.values(option).stream().map(parser).findFirst().orElse(null);
        } catch (IllegalArgumentException e) {
            throw new BadInput("--" + option + ": " + e.getMessage(), e);
        }
    }
}
