package io.dunlin.daemon.api.reply;

import io.dunlin.node.GatewayRules;
import java.util.List;

/** The egress rules of a network or an endpoint, with the fields of the request that sets them. */
public record EgressRules(List<String> allow, List<String> deny, List<String> hostPorts) {
    static EgressRules of(GatewayRules rules) {
        return new EgressRules(texts(rules.allowed()), texts(rules.denied()), texts(rules.openHostPorts()));
    }

    private static List<String> texts(List<?> values) {
        return values.stream().map(Object::toString).toList();
    }
}
