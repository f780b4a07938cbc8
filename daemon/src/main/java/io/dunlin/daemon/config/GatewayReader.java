package io.dunlin.daemon.config;

import io.dunlin.node.GatewayRules;
import io.dunlin.vxlan.wire.Cidr;

/** Reads the {@code gateway} section of the configuration file: the external destinations that workloads may reach. */
final class GatewayReader {
    private GatewayReader() {}

    static GatewayRules read(MappingReader top) {
        GatewayRules rules = GatewayRules.DEFAULT;
        if (top.has("gateway")) {
            var from = top.mapping("gateway", "{allow: [0.0.0.0/0], deny: [192.168.0.0/16]}", "allow", "deny");
            rules = from.has("allow") ? rules.allow(from.list("allow", "0.0.0.0/0", Cidr::parse)) : rules;
            rules = from.has("deny") ? rules.deny(from.list("deny", "192.168.0.0/16", Cidr::parse)) : rules;
        }
        return rules;
    }
}
