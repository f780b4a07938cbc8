package io.dunlin.runners.containers.firewall;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.edge.firewall.FilteredSockets;
import io.dunlin.vxlan.io.linux.internal.FilterChain;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The {@code DOCKER-USER} chain of one ruleset, with the other chains of its table. The table is empty if the chain is not in use. */
record Source(Iptables iptables, boolean isAcknowledged, ChainCopy.Filter filter) {
    /** This file is missing if the kernel has no IPv6, in which case ip6tables fails. */
    private static final Path IPV6_ADDRESSES = Path.of("/proc/thread-self/net/if_inet6");

    /** Runs a program only if the chain has rules. */
    static Source read(Iptables iptables, FilterChain chain) throws IOException {
        boolean isIpv4 = iptables.ruleset().isIpv4();
        if (chain.rules() == 0) {
            return new Source(iptables, false, new ChainCopy.Filter(Map.of(), BridgeSubnet.fallback(isIpv4)));
        }
        Map<String, List<Rule>> chains = iptables.read(Iptables.FILTER);
        if (chains.getOrDefault(ChainCopy.SOURCE, List.of()).isEmpty()) {
            throw new IOException(iptables.name() + "-save does not show them");
        }
        return new Source(iptables, chain.hasComment(), new ChainCopy.Filter(chains, BridgeSubnet.find(isIpv4)));
    }

    boolean hasRules() {
        return !filter.chains().isEmpty();
    }

    /** @param ipv4 the chain whose restrictions an IPv6 copy inherits, or this one for none */
    ChainCopy copy(Source ipv4, List<FilteredSockets.Port> ports) {
        boolean isIpv4 = iptables.ruleset().isIpv4();
        boolean inherits = !ipv4.iptables.equals(iptables) && Files.exists(IPV6_ADDRESSES);
        return new ChainCopy(
                filter,
                inherits ? ipv4.filter : null,
                ports.stream()
                        .map(Source::describe)
                        .filter(port -> port.address() == null || port.address().isIpv4() == isIpv4)
                        .toList());
    }

    /** Docker's routing mesh changes the port only after {@code FORWARD}. */
    private static Traffic.HostPort describe(FilteredSockets.Port port) {
        PublishedPort spec = port.spec();
        IpAddress address = spec.address();
        return new Traffic.HostPort(
                spec.protocolName(),
                address == null || address.toInetAddress().isAnyLocalAddress() ? null : address,
                port.number(),
                spec.isOnHost() ? spec.target() : port.number());
    }
}
