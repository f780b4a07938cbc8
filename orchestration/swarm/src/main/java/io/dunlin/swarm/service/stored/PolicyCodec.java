package io.dunlin.swarm.service.stored;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.common.text.Excerpt;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.syntax.StoredRule;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts a service's {@link AccessPolicy} to and from its settings in the cluster state. The policy is no part of the
 * task specification, so changing it replaces no task, and every node in the service's networks receives it.
 */
public final class PolicyCodec {
    private static final String AUDIT = "audit";

    private PolicyCodec() {}

    /** Returns a copy of a service with the policy replaced. An open policy leaves no trace. */
    public static ServiceEntry with(ServiceEntry service, AccessPolicy policy) {
        var after = new TreeMap<>(service.settings());
        String rules = policy.rules().stream().map(StoredRule::format).collect(Collectors.joining(","));
        after.compute(ServiceKeys.ALLOW_FROM, (_, _) -> policy.isOpen() ? null : rules);
        after.compute(ServiceKeys.ALLOW_MODE, (_, _) -> policy.isAudit() ? AUDIT : null);
        return service.settings(after);
    }

    /**
     * Returns the policy of a service.
     *
     * @throws IllegalStateException if this version cannot read all of it
     */
    public static AccessPolicy read(ServiceEntry service) {
        if (!service.hasRules()) {
            return AccessPolicy.OPEN;
        }
        try {
            String mode = service.settings().getOrDefault(ServiceKeys.ALLOW_MODE, AUDIT);
            if (!mode.equals(AUDIT)) {
                throw new IllegalArgumentException("unknown mode \"" + Excerpt.of(mode) + "\"");
            }
            return inMode(
                    service,
                    AccessPolicy.of(rules(service).map(StoredRule::parse).toList()));
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    "cannot read the access rules of service " + service.name()
                            + ", which a later version may have written: " + e.getMessage(),
                    e);
        }
    }

    /**
     * Returns the substitute for a policy that {@link #read} rejects. It fails closed: an unreadable rule allows
     * nothing, and an unknown mode is enforced.
     */
    public static AccessPolicy readablePart(ServiceEntry service) {
        List<AccessRule> rules = rules(service)
                .flatMap(PolicyCodec::parseIfReadable)
                .limit(AccessPolicy.MAX_RULES)
                .toList();
        return inMode(service, AccessPolicy.of(rules));
    }

    private static Stream<AccessRule> parseIfReadable(String rule) {
        try {
            return Stream.of(StoredRule.parse(rule));
        } catch (IllegalArgumentException _) {
            return Stream.empty(); // The caller reports the error that read() has thrown.
        }
    }

    private static Stream<String> rules(ServiceEntry service) {
        return Stream.of(
                service.settings().getOrDefault(ServiceKeys.ALLOW_FROM, "").split(",", -1));
    }

    private static AccessPolicy inMode(ServiceEntry service, AccessPolicy policy) {
        return AUDIT.equals(service.settings().get(ServiceKeys.ALLOW_MODE)) ? policy.audit() : policy;
    }
}
