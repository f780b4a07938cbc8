package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the holder of a {@linkplain TokenEntry scoped token} may use. Only the listed items are allowed, so an empty list
 * allows nothing. Networks are listed by name, which lets a token outlast a stack that is removed and deployed again.
 *
 * @param networks the names of the networks in which the holder may attach endpoints, sorted
 * @param services the names of the services that its endpoints may be backends of, in any of those networks, sorted
 * @param labels the labels that its endpoints may have, each with exactly this value
 */
public record Scope(List<String> networks, List<String> services, SortedMap<String, String> labels) {
    public Scope {
        networks = List.copyOf(new TreeSet<>(networks));
        services = List.copyOf(new TreeSet<>(services));
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    /** Returns whether the scope has a network. As everywhere in a swarm, the case of its name does not matter. */
    public boolean allowsNetwork(String name) {
        return networks.stream().anyMatch(name::equalsIgnoreCase);
    }

    public boolean allowsService(String name) {
        return services.contains(name);
    }

    public boolean allowsLabel(String key, String value) {
        return value.equals(labels.get(key));
    }

    boolean sharesServiceWith(Scope other) {
        return !Collections.disjoint(services, other.services);
    }

    /** Returns the first item of another scope that this one lacks, as the option that would add it. */
    Optional<String> missing(Scope other) {
        return Stream.of(
                        other.networks.stream()
                                .filter(each -> !allowsNetwork(each))
                                .map("--network "::concat),
                        other.services.stream()
                                .filter(each -> !allowsService(each))
                                .map("--service "::concat),
                        other.labels.entrySet().stream()
                                .filter(each -> !allowsLabel(each.getKey(), each.getValue()))
                                .map(each -> "--label " + format(each)))
                .flatMap(options -> options)
                .findFirst();
    }

    /** Returns the error message for a network outside the scope, or empty if the scope has it. */
    public Optional<String> refusal(String network) {
        return allowsNetwork(network) ? Optional.empty() : Optional.of(outsideNetwork(network));
    }

    /** Returns the error message for a network that is known to be outside the scope, given its name or ID. */
    public String outsideNetwork(String network) {
        return outside("network", network, networks);
    }

    /** Returns the error message for an endpoint with a service or label outside the scope, or empty if it has none. */
    public Optional<String> refusal(Collection<String> endpointServices, Map<String, String> endpointLabels) {
        return endpointServices.stream()
                .filter(service -> !allowsService(service))
                .map(service -> outside("service", service, services))
                .findFirst()
                .or(() -> endpointLabels.entrySet().stream()
                        .filter(label -> !allowsLabel(label.getKey(), label.getValue()))
                        .map(label -> outside("label", format(label), formattedLabels()))
                        .findFirst());
    }

    private List<String> formattedLabels() {
        return labels.entrySet().stream().map(Scope::format).toList();
    }

    private static String format(Map.Entry<String, String> label) {
        return label.getKey() + "=" + label.getValue();
    }

    static String outside(String kind, String value, List<String> allowed) {
        return kind + " " + value + " is outside the scope of this node's token, which allows "
                + (allowed.isEmpty() ? "no " + kind + "s" : String.join(", ", allowed))
                + ": use a token that was created with --" + kind + " " + value;
    }

    public void write(ByteWriter out) {
        out.list(networks, ByteWriter::string)
                .list(services, ByteWriter::string)
                .stringMap(labels);
    }

    public static Scope read(ByteReader in) {
        List<String> networks = in.list(ByteReader::string);
        List<String> services = in.list(ByteReader::string);
        var scope = new Scope(networks, services, in.stringMap());
        if (!scope.networks.equals(networks) || !scope.services.equals(services)) {
            throw new MalformedBytesException("the names in a scope are out of order");
        }
        return scope;
    }
}
