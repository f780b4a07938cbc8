package io.dunlin.node.packet.policy;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A snapshot of a network's policies, with which a client's node predicts what a backend's node will decide. It serves
 * only messages, and enforces nothing. Thread-safe, and does not use the node's lock.
 */
public final class ServiceRules {
    public static final ServiceRules NONE = new ServiceRules(Map.of());

    private final Map<String, AccessPolicy> policies;
    private final OwnPolicyLookup own;
    private final Map<String, CompiledRules> compiled = new ConcurrentHashMap<>();

    /** Finds the policy that a node enforces for a service in place of the shared one. */
    @FunctionalInterface
    public interface OwnPolicyLookup {
        Optional<AccessPolicy> find(String node, String service);
    }

    /** Creates a snapshot for a network in which no node has its own policies. */
    public ServiceRules(Map<String, AccessPolicy> policies) {
        this(policies, (_, _) -> Optional.empty());
    }

    /** Creates a snapshot of the shared policies, which are keyed by the lower-case names of their services. */
    public ServiceRules(Map<String, AccessPolicy> policies, OwnPolicyLookup own) {
        this.policies = Map.copyOf(policies);
        this.own = own;
    }

    /** Returns the services of a backend whose rules are enforced. */
    public List<String> guarding(Identity backend) {
        return List.copyOf(enforcedAt(backend).keySet());
    }

    /** Returns whether the backend ignores the shared policies. */
    public boolean hasOwnRules(Identity backend) {
        return !ownPoliciesOf(backend).isEmpty();
    }

    /** Returns whether the backend has enforced rules, none of which allows the source to use the port. */
    public boolean denies(Identity source, IpAddress from, Identity backend, int protocol, int port) {
        Map<String, AccessPolicy> enforced = enforcedAt(backend);
        int target = PortSet.target(protocol, port);
        return !enforced.isEmpty()
                && !source.equals(backend)
                && enforced.entrySet().stream()
                        .map(each -> compile(each.getKey(), each.getValue()))
                        .allMatch(rules -> rules.forEndpoint(source, from.high(), from.low(), target) == null);
    }

    /** Returns whether the backend admits some clients by their address. */
    public boolean hasSubnetRule(Identity backend) {
        return enforcedAt(backend).values().stream()
                .flatMap(policy -> policy.rules().stream())
                .anyMatch(rule -> rule.kind() == AccessRule.Kind.SUBNET && !rule.equals(AccessRule.NOBODY));
    }

    private Map<String, AccessPolicy> enforcedAt(Identity backend) {
        Map<String, AccessPolicy> found = ownPoliciesOf(backend);
        if (found.isEmpty()) {
            backend.services()
                    .forEach(service -> found.put(service, policies.getOrDefault(service, AccessPolicy.OPEN)));
        }
        found.values().removeIf(policy -> policy.isOpen() || policy.isAudit());
        return found;
    }

    private Map<String, AccessPolicy> ownPoliciesOf(Identity backend) {
        var found = new LinkedHashMap<String, AccessPolicy>();
        for (String service : backend.services()) {
            own.find(backend.node(), service).ifPresent(policy -> found.put(service, policy));
        }
        return found;
    }

    /** Only shared policies are cached, because the others come and go during the life of a snapshot. */
    private CompiledRules compile(String service, AccessPolicy policy) {
        return policy.equals(policies.get(service))
                ? compiled.computeIfAbsent(service, _ -> new CompiledRules(policy.rules()))
                : new CompiledRules(policy.rules());
    }
}
