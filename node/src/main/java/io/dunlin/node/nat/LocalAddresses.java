package io.dunlin.node.nat;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses the local addresses that paths use: at most one of each IP version. One is the configured data-path address,
 * until the host roams. Roaming is detected as a change of the source address that the kernel selects for a home node,
 * which covers both a new address and a new default route. Not thread-safe.
 */
final class LocalAddresses {
    /** The host's interfaces and routing table. */
    interface Host {
        /** Returns the source address for packets to a destination, or empty if there is no route. */
        Optional<IpAddress> sourceFor(InetSocketAddress destination);

        /** Returns the global addresses of the interface that has this address, or an empty list if none has it. */
        List<IpAddress> onInterfaceOf(IpAddress address);
    }

    private final Host host;
    private final Predicate<IpAddress> isOverlay;

    /** The source address that was last selected for each home node's address. */
    private final Map<InetSocketAddress, IpAddress> sources = new HashMap<>();

    private IpAddress current;

    LocalAddresses(IpAddress configured, Host host, Predicate<IpAddress> isOverlay) {
        this.current = configured;
        this.host = host;
        this.isOverlay = isOverlay;
    }

    /**
     * Sets the routes to watch. An empty map is ignored, because the links break when the host roams.
     *
     * @param links the local address of each link to a home node, by its remote address
     */
    void watch(Map<InetSocketAddress, IpAddress> links) {
        if (!links.isEmpty()) {
            sources.keySet().retainAll(links.keySet());
            links.forEach(sources::putIfAbsent);
        }
    }

    /** Returns whether the host has roamed since the last call. Costs a few system calls for each home node. */
    boolean hasRoamed() {
        boolean hasRoamed = false;
        for (Map.Entry<InetSocketAddress, IpAddress> route : sources.entrySet()) {
            IpAddress source =
                    host.sourceFor(route.getKey()).filter(this::isUsable).orElse(route.getValue());
            if (!source.equals(route.getValue())) {
                route.setValue(source);
                hasRoamed = true;
                if (source.isIpv4() == current.isIpv4()
                        || host.onInterfaceOf(current).isEmpty()) {
                    current = source;
                }
            }
        }
        return hasRoamed;
    }

    /** Returns the addresses to use, with the main one first. Lists the host's interfaces. */
    List<IpAddress> list() {
        List<IpAddress> routed =
                sources.values().stream().filter(this::isUsable).toList();
        List<IpAddress> siblings = host.onInterfaceOf(current);
        if (siblings.isEmpty() && !routed.isEmpty()) {
            // The address has gone, and a link was dialed from its successor before hasRoamed() saw the change.
            current = routed.getFirst();
            siblings = host.onInterfaceOf(current);
        }
        var candidates = new ArrayList<>(routed);
        candidates.addAll(siblings);
        return candidates.stream()
                .filter(address -> address.isIpv4() != current.isIpv4() && isUsable(address))
                .findFirst()
                .map(other -> List.of(current, other))
                .orElse(List.of(current));
    }

    private boolean isUsable(IpAddress address) {
        return !address.toInetAddress().isLoopbackAddress() && !isOverlay.test(address);
    }
}
