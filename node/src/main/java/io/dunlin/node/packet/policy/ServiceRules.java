package io.dunlin.node.packet.policy;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A snapshot of a network's policies, with which a client's node predicts what a backend's node will decide. It serves
 * only messages, and enforces nothing. Thread-safe, and does not use the node's lock.
 */
public final class ServiceRules {
    public static final ServiceRules NONE = new ServiceRules(Map.of());

    private final Map<String, AccessPolicy> policies;
    private final Map<String, CompiledRules> compiled = new ConcurrentHashMap<>();

    /** Creates a snapshot of the policies, which are keyed by the lower-case names of their services. */
    public ServiceRules(Map<String, AccessPolicy> policies) {
        this.policies = Map.copyOf(policies);
    }

    /** Returns the services of a backend whose rules are enforced. */
    public List<String> guarding(Identity backend) {
        return backend.services().stream()
                .filter(service ->
                        !policyOf(service).isOpen() && !policyOf(service).isAudit())
                .toList();
    }

    /** Returns whether the backend has enforced rules, none of which allows the source to use the port. */
    public boolean denies(Identity source, IpAddress from, Identity backend, int protocol, int port) {
        List<String> services = guarding(backend);
        int target = PortSet.target(protocol, port);
        return !services.isEmpty()
                && !source.equals(backend)
                && services.stream()
                        .map(service -> rulesOf(service).forEndpoint(source, from.high(), from.low(), target))
                        .allMatch(Objects::isNull);
    }

    /** Returns whether the backend admits some clients by their address. */
    public boolean hasSubnetRule(Identity backend) {
        return guarding(backend).stream()
                .flatMap(service -> policyOf(service).rules().stream())
                .anyMatch(rule -> rule.kind() == AccessRule.Kind.SUBNET);
    }

    private AccessPolicy policyOf(String service) {
        return policies.getOrDefault(service, AccessPolicy.OPEN);
    }

    private CompiledRules rulesOf(String service) {
        return compiled.computeIfAbsent(
                service, name -> new CompiledRules(policyOf(name).rules()));
    }
}
