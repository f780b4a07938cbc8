package io.dunlin.swarm.service.stored;

import static io.dunlin.cluster.state.ServiceKeys.Trait.EXTENDED;
import static io.dunlin.cluster.state.ServiceKeys.Trait.SENT_TO_NODES;
import static io.dunlin.cluster.state.ServiceKeys.declare;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.common.text.Excerpt;
import io.dunlin.ipam.Address;
import io.dunlin.lb.FlowTimeouts;
import io.dunlin.lb.Service;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.service.ServiceJson;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts a service to and from its entry in the cluster state. The managers interpret only the service's name and
 * virtual IPs. All other settings are stored as a {@link ServiceJson}, which is opaque to the managers.
 */
public final class ServiceCodec {
    private static final String SPEC = declare("spec", SENT_TO_NODES);

    /** The key of the idle timeouts in milliseconds, which is absent for the defaults. */
    private static final String TIMEOUTS = declare("timeouts", SENT_TO_NODES);

    private static final String LABEL = declare("label.", SENT_TO_NODES);
    private static final String ANNOTATION = declare("tasks.v7.annotation.", EXTENDED);

    /** Marks a service in VIP mode that has no virtual IP, because nothing could reach it. */
    private static final String OMITS_VIP = declare("tasks.v7.omitsVip", EXTENDED);

    /** The JSON mapper. It ignores unknown fields, because a manager running a later version may have added some. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private ServiceCodec() {}

    /**
     * Returns the cluster state entry for a new service.
     *
     * @param id the new service's ID
     * @param network the ID of the service's network
     */
    public static ServiceEntry entry(String id, String network, ServiceSpec spec) {
        var entry = new ServiceEntry(
                id,
                network,
                spec.name(),
                spec.mode() == Service.Mode.VIP,
                spec.vips().stream().map(IpamAddresses::address).toList(),
                List.of(),
                new TreeMap<>());
        return withSpec(entry, spec);
    }

    public static ServiceEntry withSpec(ServiceEntry service, ServiceSpec spec) {
        var after = new TreeMap<>(service.settings());
        after.put(SPEC, JSON.valueToTree(ServiceJson.of(spec)).toString());
        FlowTimeouts all = spec.timeouts();
        String timeouts = Stream.of(
                        all.established(), all.opening(), all.halfClosed(), all.closed(), all.udp(), all.echo())
                .map(timeout -> Long.toString(timeout.toMillis()))
                .collect(Collectors.joining(" "));
        after.compute(TIMEOUTS, (_, _) -> all.equals(FlowTimeouts.DEFAULT) ? null : timeouts);
        return service.settings(after);
    }

    /** Returns a copy of a service with the labels, annotations and access rules of a definition. */
    public static ServiceEntry withMetadata(ServiceEntry service, ServiceDefinition definition) {
        var after = new TreeMap<>(service.settings());
        after.keySet().removeIf(key -> key.startsWith(LABEL) || key.startsWith(ANNOTATION));
        definition.labels().forEach((key, value) -> after.put(LABEL + key, value));
        definition.annotations().forEach((key, value) -> after.put(ANNOTATION + key, value));
        return PolicyCodec.with(service.settings(after), definition.policy());
    }

    public static Map<String, String> labels(ServiceEntry service) {
        return under(service, LABEL);
    }

    static Map<String, String> annotations(ServiceEntry service) {
        return under(service, ANNOTATION);
    }

    private static Map<String, String> under(ServiceEntry service, String prefix) {
        var values = new TreeMap<String, String>();
        service.settings().forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                values.put(key.substring(prefix.length()), value);
            }
        });
        return Collections.unmodifiableMap(values);
    }

    /**
     * Returns a copy of a service in the given endpoint mode.
     *
     * @param isReachable false if nothing could reach a virtual IP of the service, so that it needs none
     */
    public static ServiceEntry withMode(ServiceEntry service, Service.Mode mode, boolean isReachable) {
        var settings = new TreeMap<>(service.settings());
        settings.compute(OMITS_VIP, (_, _) -> mode == Service.Mode.VIP && !isReachable ? "" : null);
        return service.settings(settings).hasVip(mode == Service.Mode.VIP && isReachable);
    }

    /** Returns the stored text of a service's idle timeouts, or an empty string if it has the defaults. */
    public static String timeouts(ServiceEntry service) {
        return service.settings().getOrDefault(TIMEOUTS, "");
    }

    private static FlowTimeouts parseTimeouts(String text) {
        if (text.isEmpty()) {
            return FlowTimeouts.DEFAULT;
        }
        List<Duration> all = Stream.of(text.split(" "))
                .map(millis -> Duration.ofMillis(Long.parseLong(millis)))
                .toList();
        if (all.size() < 6) {
            throw new IllegalArgumentException(
                    "invalid idle timeouts \"" + Excerpt.of(text) + "\": expected six numbers");
        }
        return new FlowTimeouts(all.get(0), all.get(1), all.get(2), all.get(3), all.get(4), all.get(5));
    }

    /** Works like {@link #spec}, but returns the endpoint mode that the user chose even if the virtual IP is omitted. */
    public static ServiceSpec requestedSpec(ServiceEntry service) {
        return spec(service.settings().containsKey(OMITS_VIP) ? service.hasVip(true) : service);
    }

    /**
     * Returns the service specification stored in a cluster state entry.
     *
     * @throws IllegalStateException if this version cannot read the settings
     */
    public static ServiceSpec spec(ServiceEntry service) {
        try {
            ObjectNode json = JSON.createObjectNode();
            if (JSON.readTree(service.settings().getOrDefault(SPEC, "{}")) instanceof ObjectNode stored) {
                json.setAll(stored);
            }
            // The fields of the ServiceEntry override the stored JSON, because the managers allocate virtual IPs after
            // the JSON is written.
            json.put("name", service.name())
                    .put("mode", (service.hasVip() ? Service.Mode.VIP : Service.Mode.DNS_ROUND_ROBIN).text());
            service.vips().stream().map(Address::toString).forEach(json.putArray("vips")::add);
            return JSON.treeToValue(json, ServiceJson.class).toSpec().timeouts(parseTimeouts(timeouts(service)));
        } catch (JacksonException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    "cannot read the settings of service " + service.name()
                            + ", which a later version may have written: " + e.getMessage(),
                    e);
        }
    }
}
