package io.dunlin.node.state.services;

import io.dunlin.lb.Backend;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.Service;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.RowKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The backends that keep this node's flows although their node's new run has not announced them as healthy (docs/adr/0150). That
 * run joins the cluster before it adopts its workloads, and announces each as starting at first. Meanwhile, such a backend
 * drains. Guarded by the node's lock.
 */
final class RestartingBackends {
    private final Map<NameInNetwork, List<Backend>> byService = new HashMap<>();

    /** Keeps a backend until a deadline, unless it is kept already. */
    void add(NameInNetwork service, Backend backend, long untilNanos) {
        List<Backend> kept = byService.computeIfAbsent(service, _ -> new ArrayList<>());
        if (kept.stream().noneMatch(other -> hasSameName(other, backend))) {
            kept.add(backend.draining(untilNanos));
        }
    }

    boolean isEmpty() {
        return byService.isEmpty();
    }

    /** Gives up the backends whose address another endpoint has taken, and marks their services as changed. */
    void onClaimed(Claim claim, Set<NameInNetwork> changed) {
        removeIf(
                changed,
                (service, backend) -> service.vni().equals(claim.endpoint().vni())
                        && !Collections.disjoint(
                                backend.addresses(), claim.endpoint().addresses())
                        && !(backend.node().equals(claim.owner())
                                && backend.name().equals(RowKey.name(claim.key()))));
    }

    void onLeft(String node, Set<NameInNetwork> changed) {
        removeIf(changed, (_, backend) -> backend.node().equals(node));
    }

    void expire(long nowNanos, Set<NameInNetwork> changed) {
        removeIf(changed, (_, backend) -> nowNanos - backend.drainUntilNanos() >= 0);
    }

    private void removeIf(Set<NameInNetwork> changed, BiPredicate<NameInNetwork, Backend> isOver) {
        if (!isEmpty()) {
            byService.forEach((service, kept) -> {
                if (kept.removeIf(backend -> isOver.test(service, backend))) {
                    changed.add(service);
                }
            });
            byService.values().removeIf(List::isEmpty);
        }
    }

    /** Adds the kept backends to the announced ones of a service, and forgets those that are back. */
    void merge(NameInNetwork service, List<Backend> announced, Map<Backend, Readiness> readiness) {
        byService.computeIfPresent(service, (_, kept) -> {
            kept.removeIf(backend -> !merge(backend, announced, readiness));
            return kept.isEmpty() ? null : kept;
        });
    }

    /** Returns whether the backend is still needed. */
    private static boolean merge(Backend kept, List<Backend> announced, Map<Backend, Readiness> readiness) {
        for (int i = 0; i < announced.size(); i++) {
            Backend current = announced.get(i);
            if (hasSameName(current, kept)) {
                boolean isStarting = current.state() == Backend.State.UNHEALTHY
                        && current.addresses().equals(kept.addresses());
                if (isStarting) {
                    announced.set(i, kept);
                    if (readiness.containsKey(current)) {
                        readiness.put(kept, readiness.remove(current));
                    }
                }
                return isStarting;
            }
        }
        return announced.size() < Service.MAX_BACKENDS && announced.add(kept);
    }

    private static boolean hasSameName(Backend one, Backend other) {
        return one.name().equals(other.name()) && one.node().equals(other.node());
    }
}
