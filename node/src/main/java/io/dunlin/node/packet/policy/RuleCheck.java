package io.dunlin.node.packet.policy;

import io.dunlin.node.AccessRule;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * What the rules of a local endpoint would do with the first packet of a flow. Nothing is counted or tracked.
 *
 * @param rule the rule that allows the flow, if the verdict is {@link Verdict#ALLOWED}
 */
public record RuleCheck(Verdict verdict, @Nullable AccessRule rule) {
    /** Applies the rules that the data path has now. Thread-safe. */
    public static RuleCheck of(Guards guards, int vni, IpAddress from, IpAddress to, int protocol, int port) {
        Guard guard = guards.get(vni, to.high(), to.low());
        if (guard == null || from.equals(to)) {
            return new RuleCheck(Verdict.UNCHECKED, null);
        }
        Guard.Rules rules = guard.rules();
        Identity source = guards.identity(vni, from.high(), from.low());
        AccessRule rule = source == null
                ? null
                : rules.compiled().forEndpoint(source, from.high(), from.low(), PortSet.target(protocol, port));
        if (rule != null) {
            return new RuleCheck(Verdict.ALLOWED, rule);
        }
        return new RuleCheck(rules.isAudit() ? Verdict.AUDITED : Verdict.DENIED, null);
    }
}
