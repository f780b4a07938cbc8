package io.dunlin.daemon.config;

import io.dunlin.common.text.GoDuration;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.service.HealthCheckOptions;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads the services of a network from the configuration file. */
final class ServicesReader {
    private ServicesReader() {}

    static List<DesiredNetwork.Service> read(MappingReader network) {
        return services(network).stream().map(ServicesReader::service).toList();
    }

    static List<DesiredNetwork.Port> published(MappingReader network) {
        return services(network).stream()
                .flatMap(from -> {
                    ServiceSpec service = service(from).spec();
                    List<PublishedPort> ports = from.list("publish", "8088:80", PublishedPort::parse).stream()
                            .flatMap(List::stream)
                            .toList();
                    return BadInput.validated(from.location(), () -> {
                        PublishedPort.check(service, ports);
                        return ports.stream()
                                .map(port ->
                                        new DesiredNetwork.Port(Origin.file(from.location()), service.name(), port));
                    });
                })
                .toList();
    }

    private static List<MappingReader> services(MappingReader network) {
        return network.mappings(
                "services",
                "{name: web, ports: [80]}",
                "name",
                "ports",
                "publish",
                "vips",
                "mode",
                "strategy",
                "preferLocal",
                "health",
                "healthInterval",
                "healthTimeout",
                "healthRetries",
                "allowFrom",
                "allowMode");
    }

    private static DesiredNetwork.Service service(MappingReader from) {
        return BadInput.validated(from.location(), () -> {
            ServiceSpec spec = ServiceSpec.named(from.name("name", "service", "web"));
            for (String vip : from.list("vips", "10.0.0.80", Function.identity())) {
                spec = spec.vip(vip);
            }
            for (ServicePort port : from.list("ports", "80:8080", ServicePort::parse)) {
                spec = spec.port(port);
            }
            spec = from.optional("mode", "vip", Service.Mode::parse).orElse(Service.Mode.VIP) == Service.Mode.VIP
                    ? spec
                    : spec.dnsRoundRobin();
            spec = from.optional("strategy", "round-robin", Strategy::parse)
                    .map(spec::strategy)
                    .orElse(spec);
            boolean prefersLocal = from.flag("preferLocal", false);
            return new DesiredNetwork.Service(
                            Origin.file(from.location()), health(from).of(prefersLocal ? spec.preferLocal() : spec))
                    .policy(policy(from));
        });
    }

    private static AccessPolicy policy(MappingReader from) {
        List<AccessRule> rules = from.list("allowFrom", "api:5432", AccessRule::parse);
        Optional<AccessMode> mode = from.optional("allowMode", "audit", AccessMode::parse);
        // An empty value is often a template's unset variable.
        if (rules.isEmpty() && from.has("allowFrom")) {
            throw new BadInput(
                    from.location() + "\"allowFrom\" is empty: list at least one rule (e.g. allowFrom: [api:5432]),"
                            + " or admit no caller with allowFrom: [nobody]");
        }
        if (rules.isEmpty() && mode.isPresent()) {
            throw new BadInput(
                    from.location() + "\"allowMode\" has no effect without rules: add \"allowFrom\", or remove it");
        }
        return mode.orElse(AccessMode.ENFORCE).policy(rules);
    }

    private static HealthCheckOptions health(MappingReader from) {
        return new HealthCheckOptions(
                from.optional("health", "tcp:8080", Function.identity()).orElse(null),
                from.optional("healthInterval", "5s", GoDuration::parse).orElse(null),
                from.optional("healthTimeout", "2s", GoDuration::parse).orElse(null),
                from.has("healthRetries") ? (Integer) from.integer("healthRetries", 3, 0) : null);
    }
}
