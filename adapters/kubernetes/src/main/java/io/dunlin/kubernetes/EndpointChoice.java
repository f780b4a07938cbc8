package io.dunlin.kubernetes;

import io.dunlin.kubernetes.objects.Endpoint;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects the endpoints of one Service port among which kube-proxy chooses for a client in the cluster.
 *
 * <ol>
 *   <li>Under the traffic policy {@code Local}, only the endpoints on the client's node count, and hints do not.
 *   <li>If no endpoint is ready, it selects those that are terminating but still serving.
 *   <li>If each ready endpoint has node hints, and some name the client's node, it selects those.
 *   <li>Otherwise the same applies to zone hints.
 *   <li>Otherwise it selects all ready endpoints.
 * </ol>
 */
final class EndpointChoice {
    /** An endpoint with the target port of its slice. */
    record Target(InetSocketAddress address, Endpoint endpoint) {}

    private final Map<InetSocketAddress, Target> targets = new LinkedHashMap<>();

    /** Adds an endpoint. If it is moving between slices, or its address was reused, the more usable entry is kept. */
    void add(Endpoint endpoint, int port) {
        var target = new Target(new InetSocketAddress(endpoint.address(), port), endpoint);
        Target rival = targets.putIfAbsent(target.address(), target);
        if (rival != null && rank(endpoint) > rank(rival.endpoint())) {
            targets.put(target.address(), target);
        }
    }

    /**
     * Returns the selection, or nothing if that depends on the client's unknown location.
     *
     * @param client the client's own endpoint, where an empty zone means that its node has none
     */
    Optional<List<Target>> select(boolean isLocal, @Nullable Endpoint client) {
        List<Target> candidates = new ArrayList<>(targets.values());
        if (isLocal) {
            if (client == null || client.node().isEmpty()) {
                return Optional.empty();
            }
            candidates = filter(candidates, endpoint -> endpoint.node().equals(client.node()));
        }
        List<Target> ready = filter(candidates, Endpoint::isReady);
        if (ready.isEmpty()) {
            return Optional.of(filter(candidates, Endpoint::isDraining));
        }
        return isLocal ? Optional.of(ready) : followHints(ready, client);
    }

    private static Optional<List<Target>> followHints(List<Target> ready, @Nullable Endpoint client) {
        boolean hasNodeHints = true;
        boolean hasZoneHints = true;
        for (Target target : ready) {
            hasNodeHints &= !target.endpoint().forNodes().isEmpty();
            hasZoneHints &= !target.endpoint().forZones().isEmpty();
        }
        if (client == null || client.node().isEmpty()) {
            return hasNodeHints || hasZoneHints ? Optional.empty() : Optional.of(ready);
        }
        List<Target> hinted = List.of();
        if (hasNodeHints) {
            hinted = filter(ready, endpoint -> endpoint.forNodes().contains(client.node()));
        }
        if (hasZoneHints && hinted.isEmpty()) {
            hinted = filter(ready, endpoint -> endpoint.forZones().contains(client.zone()));
        }
        return Optional.of(hinted.isEmpty() ? ready : hinted);
    }

    private static int rank(Endpoint endpoint) {
        if (endpoint.isReady()) {
            return endpoint.isTerminating() ? 2 : 3; // With publishNotReadyAddresses, a terminating pod stays ready.
        }
        return endpoint.isDraining() ? 1 : 0;
    }

    private static List<Target> filter(List<Target> targets, Predicate<Endpoint> condition) {
        var kept = new ArrayList<Target>(targets.size());
        for (Target target : targets) {
            if (condition.test(target.endpoint())) {
                kept.add(target);
            }
        }
        return kept;
    }
}
