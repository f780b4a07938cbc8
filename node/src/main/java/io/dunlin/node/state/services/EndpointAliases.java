package io.dunlin.node.state.services;

import io.dunlin.lb.Service;
import io.dunlin.node.managers.Allocations;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The further DNS names that a swarm's managers have granted to endpoints, such as the host names of tasks. They are not
 * gossiped, so a peer cannot choose them. An alias resolves to whatever the names of its endpoints resolve to. Guarded by
 * the node's lock.
 */
final class EndpointAliases {
    private final Map<NameInNetwork, Set<NameInNetwork>> byEndpoint = new HashMap<>();
    private final Map<NameInNetwork, Set<NameInNetwork>> byAlias = new HashMap<>();
    private final Set<NameInNetwork> stale = new HashSet<>();
    private Allocations source = Allocations.UNCHECKED;

    /** Replaces the aliases with those of a later snapshot. */
    void update(Allocations latest) {
        source.aliasesMissingFrom(latest).forEach(alias -> set(alias, false));
        latest.aliasesMissingFrom(source).forEach(alias -> set(alias, true));
        source = latest;
    }

    private void set(Allocations.Alias granted, boolean exists) {
        var endpoint = NameInNetwork.of(granted.network(), granted.endpoint());
        var alias = NameInNetwork.of(granted.network(), granted.name());
        set(byEndpoint, endpoint, alias, exists);
        set(byAlias, alias, endpoint, exists);
        stale.add(alias);
    }

    private static void set(
            Map<NameInNetwork, Set<NameInNetwork>> index, NameInNetwork key, NameInNetwork value, boolean exists) {
        if (exists) {
            index.computeIfAbsent(key, _ -> new HashSet<>()).add(value);
        } else {
            index.computeIfPresent(key, (_, values) -> values.remove(value) && values.isEmpty() ? null : values);
        }
    }

    /** Records that an endpoint's name may resolve to other addresses. */
    void onChanged(NameInNetwork endpoint) {
        stale.addAll(byEndpoint.getOrDefault(endpoint, Set.of()));
    }

    /** Returns the aliases that may have changed since the last call, each with its current addresses. */
    Map<NameInNetwork, List<IpAddress>> takeChanges(
            Function<NameInNetwork, List<IpAddress>> addressesOfEndpoint, Predicate<NameInNetwork> isLive) {
        var changes = new HashMap<NameInNetwork, List<IpAddress>>();
        for (NameInNetwork alias : stale) {
            Set<NameInNetwork> endpoints = byAlias.getOrDefault(alias, Set.of());
            boolean needsLastResort = endpoints.stream().noneMatch(isLive);
            changes.put(
                    alias,
                    endpoints.stream()
                            .filter(endpoint -> needsLastResort || isLive.test(endpoint))
                            .flatMap(endpoint -> addressesOfEndpoint.apply(endpoint).stream())
                            .limit(Service.MAX_BACKENDS)
                            .toList());
        }
        stale.clear();
        return changes;
    }
}
