package io.dunlin.engine.spec.fields;

import io.dunlin.engine.json.Json;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskOption;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates the name, the endpoint mode and the labels. Labels that start with {@value #PREFIX} are not stored: they
 * set what Docker has no field for, and are rendered from those settings. Any that another client has stored are
 * hidden, and kept.
 */
public final class LabelFields implements Subject {
    static final String PREFIX = "io.dunlin.";
    static final String LABELS = "/Labels";

    private static final String VIP = "vip";
    private static final String STRATEGY = "strategy";
    private static final String PREFER_LOCAL = "prefer-local";
    private static final String PORTS = "ports";
    private static final String HEALTH = "health";
    private static final String INTERVAL = "health.interval";
    private static final String TIMEOUT = "health.timeout";
    private static final String RETRIES = "health.retries";

    private static final List<String> NAMES = List.of(
            STRATEGY,
            PREFER_LOCAL,
            PORTS,
            VIP,
            HEALTH,
            INTERVAL,
            TIMEOUT,
            RETRIES,
            AccessLabels.FROM,
            AccessLabels.MODE);

    @Override
    public void write(Rendering out) {
        ServiceSpec spec = out.service().spec();
        out.spec().put("Name", spec.name());
        out.spec().withObjectProperty("EndpointSpec").put("Mode", spec.mode() == Service.Mode.VIP ? "vip" : "dnsrr");
        out.spec().set("Labels", Json.object(labels(out.service())));
    }

    /** Returns the service's labels, together with those that stand for its settings. */
    public static Map<String, String> labels(ServiceDefinition service) {
        var labels = new TreeMap<>(service.labels());
        labels.keySet().removeIf(key -> key.startsWith(PREFIX));
        ServiceSpec spec = service.spec();
        if (spec.strategy() != Strategy.ROUND_ROBIN) {
            labels.put(PREFIX + STRATEGY, spec.strategy().text());
        }
        if (spec.prefersLocal()) {
            labels.put(PREFIX + PREFER_LOCAL, "true");
        }
        if (!spec.ports().isEmpty()) {
            labels.put(
                    PREFIX + PORTS,
                    spec.ports().stream().map(ServicePort::toString).collect(Collectors.joining(",")));
        }
        HealthCheck health = spec.health();
        if (health != null) {
            labels.put(PREFIX + HEALTH, health.text());
            HealthCheck usual = HealthCheck.parse(health.text());
            put(labels, INTERVAL, health.interval(), usual.interval());
            put(
                    labels,
                    TIMEOUT,
                    health.timeout(),
                    usual.interval(health.interval()).timeout());
            if (health.retries() != usual.retries()) {
                labels.put(PREFIX + RETRIES, Integer.toString(health.retries()));
            }
        }
        PortLabels.write(service, labels);
        new AccessLabels(service.labels()).write(service.policy(), labels);
        return labels;
    }

    private static void put(Map<String, String> labels, String name, Duration value, Duration usual) {
        if (!value.equals(usual)) {
            labels.put(PREFIX + name, TaskOption.RESTART_DELAY.format(value));
        }
    }

    @Override
    public void read(Draft draft) {
        AccessLabels.refuseMisplaced(draft);
        String misplaced = Draft.CONTAINER + LABELS;
        if (draft.written(misplaced)
                .propertyStream()
                .anyMatch(label -> label.getKey().startsWith(PREFIX))) {
            draft.warn(
                    misplaced,
                    "has " + PREFIX
                            + "* labels, which have no effect on containers: set them on the service, with --label or deploy.labels");
        }
        var labels = new TreeMap<>(draft.service().labels());
        labels.keySet().removeIf(key -> !key.startsWith(PREFIX));
        var settings = new HashMap<String, String>();
        Draft.map(draft.written(LABELS)).forEach((key, value) -> {
            if (!key.startsWith(PREFIX)) {
                labels.put(key, value);
            } else if (NAMES.contains(key.substring(PREFIX.length()))) {
                settings.put(key.substring(PREFIX.length()), value);
            } else if (!PortLabels.isValid(key)) {
                throw new IllegalArgumentException("unknown label " + key + ": expected " + PREFIX + " followed by "
                        + String.join(", ", NAMES) + ", " + PortLabels.SYNTAX);
            }
        });
        boolean isDns = draft.written("/EndpointSpec/Mode").asText().equals("dnsrr");
        AccessPolicy policy =
                new AccessLabels(labels).read(settings, draft.service().policy());
        draft.change(service -> service.labels(labels).policy(policy).spec(spec(service.spec(), isDns, settings)));
    }

    private static ServiceSpec spec(ServiceSpec before, boolean isDns, Map<String, String> settings) {
        List<IpAddress> vips =
                value(settings, VIP, text -> list(text, IpAddress::parse)).orElse(isDns ? List.of() : before.vips());
        return new ServiceSpec(
                before.name(),
                isDns ? Service.Mode.DNS_ROUND_ROBIN : Service.Mode.VIP,
                before.vips().containsAll(vips) && !vips.isEmpty() ? before.vips() : vips,
                value(settings, PORTS, text -> list(text, ServicePort::parse)).orElse(List.of()),
                value(settings, STRATEGY, Strategy::parse).orElse(Strategy.ROUND_ROBIN),
                value(settings, PREFER_LOCAL, LabelFields::flag).orElse(false),
                before.timeouts(),
                health(settings));
    }

    private static @Nullable HealthCheck health(Map<String, String> settings) {
        Optional<HealthCheck> check = value(settings, HEALTH, HealthCheck::parse);
        if (check.isEmpty() && Stream.of(INTERVAL, TIMEOUT, RETRIES).anyMatch(settings::containsKey)) {
            throw new IllegalArgumentException("the labels " + PREFIX + HEALTH + ".* need a health check: add one such"
                    + " as " + PREFIX + HEALTH + "=tcp:80");
        }
        return check.map(old -> value(settings, INTERVAL, text -> old.interval(duration(text)))
                        .orElse(old))
                .map(old -> value(settings, TIMEOUT, text -> old.timeout(duration(text)))
                        .orElse(old))
                .map(old -> value(settings, RETRIES, text -> old.retries(TaskOption.HEALTH_RETRIES.parse(text)))
                        .orElse(old))
                .orElse(null);
    }

    /** Parses the label with the given name after the prefix, if it is set. An error names the label. */
    static <T> Optional<T> value(Map<String, String> settings, String name, Function<String, T> parser) {
        try {
            return Optional.ofNullable(settings.get(name)).map(String::strip).map(parser);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid label " + PREFIX + name + ": " + Draft.problem(e), e);
        }
    }

    static <T> List<T> list(String text, Function<String, T> parser) {
        return Stream.of(text.split(",", -1)).map(String::strip).map(parser).toList();
    }

    static boolean flag(String text) {
        return TaskOption.READ_ONLY.parse(text); // All boolean options have the same syntax.
    }

    private static Duration duration(String text) {
        return TaskOption.RESTART_DELAY.parse(text); // All durations have the same syntax.
    }
}
