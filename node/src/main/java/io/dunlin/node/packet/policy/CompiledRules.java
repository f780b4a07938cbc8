package io.dunlin.node.packet.policy;

import io.dunlin.node.AccessRule;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rules of one endpoint, indexed by source. A lookup costs one hash lookup for each name and label of the source,
 * and binary searches among subnets and ports; it never scans the rules. The index does not depend on which endpoints
 * exist, so it stays valid as they come and go. Immutable, and lookups do not allocate.
 */
public final class CompiledRules {
    private final Map<String, PortSet> services;
    private final Map<String, PortSet> endpoints;

    /** The grants to labels, keyed by {@code key=value}. */
    private final Map<String, PortSet> labels;

    private final SubnetIndex subnets;
    private final @Nullable PortSet outside;

    public CompiledRules(Collection<AccessRule> rules) {
        var byService = new HashMap<String, List<AccessRule>>();
        var byEndpoint = new HashMap<String, List<AccessRule>>();
        var byLabel = new HashMap<String, List<AccessRule>>();
        var bySubnet = new HashMap<Cidr, List<AccessRule>>();
        var fromOutside = new ArrayList<AccessRule>();
        for (AccessRule rule : rules) {
            if (rule.equals(AccessRule.NOBODY)) {
                continue;
            }
            List<AccessRule> group = switch (rule.kind()) {
                case SERVICE -> groupOf(byService, rule.name());
                case ENDPOINT -> groupOf(byEndpoint, rule.name());
                case LABEL -> groupOf(byLabel, rule.name());
                case SUBNET -> groupOf(bySubnet, rule.subnet().orElseThrow());
                case OUTSIDE -> fromOutside;
            };
            group.add(rule);
        }
        this.services = compile(byService);
        this.endpoints = compile(byEndpoint);
        this.labels = compile(byLabel);
        this.subnets = new SubnetIndex(bySubnet);
        this.outside = fromOutside.isEmpty() ? null : new PortSet(fromOutside);
    }

    private static <K> List<AccessRule> groupOf(Map<K, List<AccessRule>> groups, K key) {
        return groups.computeIfAbsent(key, _ -> new ArrayList<>());
    }

    private static Map<String, PortSet> compile(Map<String, List<AccessRule>> groups) {
        var compiled = new HashMap<String, PortSet>();
        groups.forEach((name, group) -> compiled.put(name, new PortSet(group)));
        return compiled;
    }

    /**
     * Returns a rule that grants the {@linkplain PortSet#target target} to the endpoint with the given address, or null.
     * An ingress endpoint stands for clients whose addresses are hidden, so only {@code outside} matches it.
     */
    @Nullable
    AccessRule forEndpoint(Identity source, long high, long low, int target) {
        if (source.isIngress()) {
            return find(outside, target);
        }
        if (!source.isTrusted()) {
            return subnets.find(high, low, target);
        }
        String name = source.isNameTrusted() ? source.lowerCaseEndpoint() : "";
        AccessRule rule = forNames(name, source.services(), source.labelPairs(), target);
        return rule != null ? rule : subnets.find(high, low, target);
    }

    private @Nullable AccessRule forNames(
            String endpoint, List<String> ownServices, List<String> ownLabels, int target) {
        AccessRule rule = findAny(services, ownServices, target);
        if (rule == null) {
            rule = find(endpoints.get(endpoint), target);
        }
        if (rule == null && !labels.isEmpty()) {
            rule = findAny(labels, ownLabels, target);
        }
        return rule;
    }

    /** Returns a rule that grants the target to a client of a published port that kept its address, or null. */
    @Nullable
    AccessRule forClient(long high, long low, int target) {
        AccessRule rule = find(outside, target);
        return rule != null ? rule : subnets.find(high, low, target);
    }

    /** Returns whether a rule grants a port to one of the lower-case names, or to one of the {@code key=value} labels. */
    public boolean allowsNames(
            String endpoint, List<String> ownServices, List<String> ownLabels, int protocol, int port) {
        return forNames(endpoint, ownServices, ownLabels, PortSet.target(protocol, port)) != null;
    }

    /** Returns whether a subnet rule grants a port to the address. */
    public boolean allowsAddress(IpAddress address, int protocol, int port) {
        return subnets.find(address.high(), address.low(), PortSet.target(protocol, port)) != null;
    }

    /** Returns whether a rule grants a port to {@code outside}. */
    public boolean allowsOutside(int protocol, int port) {
        return find(outside, PortSet.target(protocol, port)) != null;
    }

    private static @Nullable AccessRule findAny(Map<String, PortSet> grants, List<String> names, int target) {
        AccessRule rule = null;
        for (int i = 0; rule == null && i < names.size(); i++) {
            rule = find(grants.get(names.get(i)), target);
        }
        return rule;
    }

    private static @Nullable AccessRule find(@Nullable PortSet granted, int target) {
        return granted == null ? null : granted.find(target);
    }
}
