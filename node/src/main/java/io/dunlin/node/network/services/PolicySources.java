package io.dunlin.node.network.services;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.packet.policy.ServiceRules;
import io.dunlin.node.state.services.OwnPolicies;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which policy applies to a service: that of the swarm's managers, or else the node's own, or else the shared one.
 * Names of services are in lower case. Guarded by the node's lock.
 */
final class PolicySources {
    private final PolicyTable table;
    private final OwnPolicies own;
    private final SharedPolicies shared;
    private Map<String, AccessPolicy> managed = Map.of();

    PolicySources(PolicyTable table, OwnPolicies own, SharedPolicies shared) {
        this.table = table;
        this.own = own;
        this.shared = shared;
    }

    /** Replaces the policies of the swarm's services with an immutable map. Returns whether that is a change. */
    boolean setManaged(Map<String, AccessPolicy> policies) {
        boolean isChange = !policies.equals(managed);
        managed = policies;
        return isChange;
    }

    boolean isManaged(String service) {
        return managed.containsKey(service);
    }

    AccessPolicy get(String service) {
        return managed.getOrDefault(service, own.get(service).orElse(shared.get(service)));
    }

    /** Returns the policy that applies on the nodes that have none of their own. */
    AccessPolicy ofCluster(String service) {
        return managed.getOrDefault(service, shared.get(service));
    }

    /** Returns the policies that have rules. */
    Map<String, AccessPolicy> all() {
        var services = new TreeSet<>(shared.services());
        services.addAll(managed.keySet());
        services.addAll(own.services());
        return Collections.unmodifiableMap(withRules(services));
    }

    /** Returns whether a backend of the given services depends on what gossip delivers. */
    boolean followsShared(List<String> services) {
        return !managed.keySet().containsAll(services) && Collections.disjoint(own.services(), services);
    }

    /** Returns the policies that guard a backend of the given services. */
    Map<String, AccessPolicy> ofBackend(List<String> services) {
        Map<String, AccessPolicy> policies = withRules(services);
        // An endpoint admits the union of its services' rules, so a gossiped policy could loosen a managed or own one.
        boolean isManaged = policies.entrySet().stream()
                .anyMatch(
                        entry -> isManaged(entry.getKey()) && !entry.getValue().isAudit());
        if (isManaged) {
            policies.keySet().retainAll(managed.keySet());
        } else if (!Collections.disjoint(own.services(), services)) {
            policies.keySet().retainAll(own.services());
        }
        return policies;
    }

    private Map<String, AccessPolicy> withRules(Collection<String> services) {
        var policies = new TreeMap<String, AccessPolicy>();
        services.forEach(service -> policies.put(service, get(service)));
        policies.values().removeIf(AccessPolicy::isOpen);
        return policies;
    }

    /** Returns the current policies for threads that do not hold the lock. */
    ServiceRules snapshot() {
        var policies = new HashMap<>(managed);
        shared.services().forEach(service -> policies.put(service, ofCluster(service)));
        policies.values().removeIf(AccessPolicy::isOpen);
        Set<String> ofSwarm = managed.keySet();
        return new ServiceRules(
                policies,
                (node, service) -> ofSwarm.contains(service) ? Optional.empty() : table.ownPolicyOf(node, service));
    }
}
