package io.dunlin.swarm.assembly;

import io.dunlin.node.reconcile.OfferedService;
import io.dunlin.node.reconcile.RejectedStateException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Isolates the services that a node cannot apply, so that they do not block the others. A node applies all swarm
 * services atomically, so a single conflict would fail the whole update. For example, a published service may be in a
 * network whose MTU is unsuitable for this host. This class finds the conflicting services by bisection, keeps their
 * previous versions, and applies the rest.
 */
final class AcceptedServices {
    private static final int MAX_NAMED = 3;

    private final Consumer<Map<String, List<OfferedService>>> node;

    // Written only by the thread that calls offer().
    private volatile Map<Key, OfferedService> applied = Map.of();
    private volatile Set<Key> rejected = Set.of();

    private record Key(String network, String service) {}

    /**
     * @param node a callback that applies all services atomically, given a map keyed by network. On a conflict it
     *     throws {@link RejectedStateException} and changes nothing
     */
    AcceptedServices(Consumer<Map<String, List<OfferedService>>> node) {
        this.node = node;
    }

    /**
     * Applies as many of the services as the node accepts.
     *
     * @throws IllegalStateException if any service is rejected; the message names them
     */
    void offer(Map<String, List<OfferedService>> all) {
        Map<Key, OfferedService> desired = byKey(all);
        var reasons = new LinkedHashMap<Key, String>();
        try {
            apply(desired);
            // Ignored: the bisection below triggers the same error again and identifies the service that causes it.
        } catch (RejectedStateException _) {
            var remaining = new LinkedHashMap<>(applied);
            remaining.keySet().retainAll(desired.keySet());
            apply(remaining);
            List<Key> changed = desired.keySet().stream()
                    .filter(key -> !Objects.equals(desired.get(key), remaining.get(key)))
                    .toList();
            bisect(changed, desired, reasons);
        }
        rejected = Set.copyOf(reasons.keySet());
        if (!reasons.isEmpty()) {
            throw new IllegalStateException(reasons.entrySet().stream()
                            .limit(MAX_NAMED)
                            .map(each -> "service " + each.getKey().service() + " is skipped (" + each.getValue() + ")")
                            .collect(Collectors.joining("; "))
                    + (reasons.size() > MAX_NAMED ? "; and " + (reasons.size() - MAX_NAMED) + " more" : ""));
        }
    }

    private void bisect(List<Key> keys, Map<Key, OfferedService> desired, Map<Key, String> reasons) {
        var next = new LinkedHashMap<>(applied);
        keys.forEach(key -> next.put(key, desired.get(key)));
        try {
            apply(next);
        } catch (RejectedStateException e) {
            if (keys.size() > 1) {
                bisect(keys.subList(0, keys.size() / 2), desired, reasons);
                bisect(keys.subList(keys.size() / 2, keys.size()), desired, reasons);
            } else {
                keys.forEach(key -> reasons.put(key, String.valueOf(e.getMessage())));
            }
        }
    }

    private void apply(Map<Key, OfferedService> services) {
        node.accept(byNetwork(services));
        applied = services;
    }

    /**
     * Returns the given services with the rejected ones reverted. Each rejected service is replaced by its last applied
     * version, or omitted if it was never applied. Thread-safe.
     */
    Map<String, List<OfferedService>> withoutRejected(Map<String, List<OfferedService>> all) {
        Map<Key, OfferedService> services = byKey(all);
        rejected.forEach(key -> services.computeIfPresent(key, (_, _) -> applied.get(key)));
        return byNetwork(services);
    }

    private static Map<Key, OfferedService> byKey(Map<String, List<OfferedService>> all) {
        var services = new LinkedHashMap<Key, OfferedService>();
        all.forEach((network, offered) -> offered.forEach(
                each -> services.put(new Key(network, each.spec().name()), each)));
        return services;
    }

    private static Map<String, List<OfferedService>> byNetwork(Map<Key, OfferedService> services) {
        var all = new HashMap<String, List<OfferedService>>();
        services.forEach((key, each) ->
                all.computeIfAbsent(key.network(), _ -> new ArrayList<>()).add(each));
        return all;
    }
}
