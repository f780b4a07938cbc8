package io.dunlin.swarm;

import io.dunlin.common.text.Excerpt;
import io.dunlin.lb.internal.LegalName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Describes a {@linkplain SwarmToken scoped token} to create. Its holder may use only what is listed here. Immutable; each
 * setter returns a modified copy.
 * <pre>{@code
 * SwarmTokenSpec.named("ci").network("backend").label("team", "ci").lifetime(Duration.ofHours(2))
 * }</pre>
 */
public final class SwarmTokenSpec {
    private static final Duration DEFAULT_LIFETIME = Duration.ofDays(1);
    private static final Duration MIN_LIFETIME = Duration.ofSeconds(1);
    private static final Duration MAX_LIFETIME = Duration.ofDays(366);

    private final String name;
    private final List<String> networks;
    private final List<String> services;
    private final Map<String, String> labels;
    private final Duration lifetime;
    private final List<String> endpoints;

    private SwarmTokenSpec(
            String name,
            List<String> networks,
            List<String> services,
            Map<String, String> labels,
            Duration lifetime,
            List<String> endpoints) {
        this.name = name;
        this.networks = networks;
        this.services = services;
        this.labels = Map.copyOf(labels);
        this.lifetime = lifetime;
        this.endpoints = endpoints;
    }

    /**
     * Returns a token that allows nothing yet, and expires after 24 hours.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public static SwarmTokenSpec named(String name) {
        LegalName.check("token", name);
        return new SwarmTokenSpec(name, List.of(), List.of(), Map.of(), DEFAULT_LIFETIME, List.of());
    }

    /** Lets the holder attach endpoints in an attachable network, given its name or ID. A token needs at least one. */
    public SwarmTokenSpec network(String network) {
        return new SwarmTokenSpec(name, append(networks, network), services, labels, lifetime, endpoints);
    }

    /**
     * Lets the holder's endpoints be backends of a service, and so receive its clients' connections and have its identity.
     * Calling a service needs no such permission.
     */
    public SwarmTokenSpec service(String service) {
        LegalName.check("service", service);
        return new SwarmTokenSpec(name, networks, append(services, service), labels, lifetime, endpoints);
    }

    /**
     * Reserves an endpoint name in the token's networks, or with a final {@code *} all names that begin so. The holder's
     * endpoints may then have only the reserved names, and those of other nodes cannot have them.
     *
     * @throws IllegalArgumentException unless the pattern is a valid name, or the beginning of one followed by {@code *}
     * @since 0.9.0
     */
    public SwarmTokenSpec endpointName(String pattern) {
        boolean isPrefix = pattern.length() > 1 && pattern.endsWith("*");
        if (!LegalName.isLegal(isPrefix ? pattern.substring(0, pattern.length() - 1) + "0" : pattern)) {
            throw new IllegalArgumentException("invalid endpoint name \"" + Excerpt.of(pattern) + "\" for token " + name
                    + ": expected a name such as kv-0, or the beginning of a name followed by *, such as kv-*");
        }
        return new SwarmTokenSpec(name, networks, services, labels, lifetime, append(endpoints, pattern));
    }

    /** Lets the holder's endpoints have a label with exactly this value. It replaces an earlier value for the key. */
    public SwarmTokenSpec label(String key, String value) {
        var all = new HashMap<>(labels);
        all.put(key, value);
        return new SwarmTokenSpec(name, networks, services, all, lifetime, endpoints);
    }

    /**
     * Sets the time after which the token expires and its nodes are removed.
     *
     * @throws IllegalArgumentException unless it is between one second and 366 days
     */
    public SwarmTokenSpec lifetime(Duration time) {
        if (time.compareTo(MIN_LIFETIME) < 0 || time.compareTo(MAX_LIFETIME) > 0) {
            throw new IllegalArgumentException("invalid lifetime of " + time.toSeconds() + " s for token " + name
                    + ": expected 1 s to " + MAX_LIFETIME.toDays() + " days");
        }
        return new SwarmTokenSpec(name, networks, services, labels, time, endpoints);
    }

    private static List<String> append(List<String> list, String last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    public String name() {
        return name;
    }

    public List<String> networks() {
        return networks;
    }

    public List<String> services() {
        return services;
    }

    public Map<String, String> labels() {
        return labels;
    }

    /**
     * Returns the patterns of {@link #endpointName}.
     *
     * @since 0.9.0
     */
    public List<String> endpointNames() {
        return endpoints;
    }

    public Duration lifetime() {
        return lifetime;
    }

    @Override
    public String toString() {
        return "token " + name + " for networks " + networks + ", services " + services + " and labels " + labels;
    }
}
