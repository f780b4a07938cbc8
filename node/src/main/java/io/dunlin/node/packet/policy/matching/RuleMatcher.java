package io.dunlin.node.packet.policy.matching;

import io.dunlin.node.AccessRule;
import io.dunlin.node.packet.policy.CompiledRules;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * Tests calls against access rules, with the index that the data path uses. Without rules, it allows nothing. The port of a
 * protocol that has none is 0. Immutable.
 */
public final class RuleMatcher {
    private final CompiledRules rules;

    /**
     * What is known and trusted about a calling endpoint.
     *
     * @param name the endpoint's name, or an empty string
     * @param labels the endpoint's labels, each as {@code key=value}
     */
    public record Source(String name, List<String> services, List<String> labels) {}

    public RuleMatcher(Collection<AccessRule> rules) {
        this.rules = new CompiledRules(rules);
    }

    /** Returns whether a rule for an endpoint's names, labels or address allows its call. */
    public boolean allowsEndpoint(Source source, IpAddress address, int protocol, int port) {
        return rules.allowsNames(
                        lowerCase(source.name()),
                        source.services().stream().map(RuleMatcher::lowerCase).toList(),
                        source.labels(),
                        protocol,
                        port)
                || rules.allowsAddress(address, protocol, port);
    }

    /** Returns whether a rule allows the call of an outside client that has kept its address. */
    public boolean allowsClient(IpAddress address, int protocol, int port) {
        return allowsAnyClient(protocol, port) || rules.allowsAddress(address, protocol, port);
    }

    /** Returns whether a rule allows the call of an outside client, whatever its address. */
    public boolean allowsAnyClient(int protocol, int port) {
        return rules.allowsOutside(protocol, port);
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
