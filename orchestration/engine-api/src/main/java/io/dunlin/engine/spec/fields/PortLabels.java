package io.dunlin.engine.spec.fields;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The labels that set the host address and the {@link PortOptions} of published ports. A label applies to the port
 * that it names, as in {@code io.dunlin.publish.8080.proxy}, or else to every port that can have the setting.
 */
final class PortLabels {
    static final String SYNTAX = "or publish[.PORT].proxy, .snat, .balancer or .address";

    private static final String PUBLISH = "publish.";
    private static final Pattern KEY = Pattern.compile(Pattern.quote(LabelFields.PREFIX + PUBLISH)
            + "(?:((?:target-)?[0-9]{1,5}(?:/udp|/sctp)?)\\.)?(?:proxy|snat|balancer|address)");

    private final Map<String, String> settings = new TreeMap<>();
    private final Set<String> used = new HashSet<>();

    PortLabels(JsonNode labels) {
        Draft.map(labels).forEach((key, value) -> {
            if (isValid(key)) {
                settings.put(key.substring(LabelFields.PREFIX.length()), value);
            }
        });
    }

    static boolean isValid(String key) {
        return KEY.matcher(key).matches();
    }

    /** Adds the labels that stand for the settings of a service's ports. */
    static void write(ServiceDefinition service, Map<String, String> labels) {
        for (PublishedPort port : PortFields.requested(service)) {
            String key = LabelFields.PREFIX + PUBLISH + name(port) + ".";
            PortOptions options = port.options();
            if (port.address() != null) {
                labels.put(key + "address", port.address().toString());
            }
            if (options.proxy() != PortOptions.Proxy.NONE) {
                labels.put(key + "proxy", options.proxy().name().toLowerCase(Locale.ROOT));
            }
            if (options.snat()) {
                labels.put(key + "snat", "true");
            }
            if (!options.balancers().isEmpty()) {
                labels.put(
                        key + "balancer",
                        options.balancers().stream().map(Cidr::toString).collect(Collectors.joining(",")));
            }
        }
    }

    private static String name(PublishedPort port) {
        return (port.published() == 0 ? "target-" + port.target() : Integer.toString(port.published()))
                + (port.protocol() == IpProtocol.TCP ? "" : "/" + port.protocolName());
    }

    boolean hasSameSettings(PortLabels other) {
        return settings.equals(other.settings);
    }

    /** Returns the port with the settings that the labels give it. */
    PublishedPort applyTo(PublishedPort port) {
        PortOptions options = PortOptions.DEFAULT;
        if (port.protocol() == IpProtocol.TCP) {
            options = new PortOptions(
                    value(port, "proxy", PortLabels::proxy).orElse(options.proxy()),
                    value(port, "snat", LabelFields::flag).orElse(options.snat()),
                    value(port, "balancer", text -> LabelFields.list(text, PortLabels::range))
                            .orElse(options.balancers()));
        }
        IpAddress address = value(port, "address", IpAddress::parse).orElse(null);
        return new PublishedPort(port.protocol(), address, port.published(), port.target(), port.isOnHost(), options);
    }

    private <T> Optional<T> value(PublishedPort port, String setting, Function<String, T> parser) {
        String own = PUBLISH + name(port) + "." + setting;
        used.addAll(List.of(own, PUBLISH + setting));
        Optional<T> common = LabelFields.value(settings, PUBLISH + setting, parser);
        return LabelFields.value(settings, own, parser).or(() -> common);
    }

    /** Returns the keys of the labels that have applied to no port. */
    List<String> unused() {
        return settings.keySet().stream()
                .filter(name -> !used.contains(name))
                .map(name -> LabelFields.PREFIX + name)
                .toList();
    }

    private static PortOptions.Proxy proxy(String text) {
        return Stream.of(PortOptions.Proxy.values())
                .filter(version -> version.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("\"" + text + "\": expected v1, v2 or none"));
    }

    private static Cidr range(String text) {
        return PortOptions.parse("balancer=" + text).balancers().getFirst();
    }
}
