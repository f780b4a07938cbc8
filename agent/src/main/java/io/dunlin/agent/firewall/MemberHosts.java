package io.dunlin.agent.firewall;

import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.RemoteEndpoint;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The addresses at which the host's networks lead to other members. This host's own addresses are not among them, even if
 * another member shares them, because traffic to them never leaves the host. Thread-safe, and lookups are lock-free.
 */
final class MemberHosts implements AutoCloseable {
    private static final InetAddress LIMITED_BROADCAST = InetAddress.ofLiteral("255.255.255.255");

    private final OverlayNode node;
    private final OverlayNetwork network;
    private final Consumer<String> warnings;
    private final Runnable unwatch;

    private volatile Map<InetAddress, String> members = Map.of();
    private volatile Set<InetAddress> broadcasts = Set.of(LIMITED_BROADCAST);

    /** Starts to follow the node's peers. */
    MemberHosts(OverlayNode node, OverlayNetwork network, Consumer<String> warnings) {
        this.node = node;
        this.network = network;
        this.warnings = warnings;
        this.unwatch = node.peers().watch(this::refresh);
        refresh();
    }

    /** Describes a member whose host has the address, or returns null if there is none. */
    @Nullable
    String memberAt(InetAddress address) {
        return members.get(address);
    }

    /** Returns whether a datagram to the address may reach any host nearby. */
    boolean isGroupOrBroadcast(InetAddress address) {
        return address.isMulticastAddress() || broadcasts.contains(address);
    }

    private synchronized void refresh() {
        var found = new HashMap<InetAddress, String>();
        for (RemoteEndpoint remote : network.remotes()) {
            IpAddress vtep = remote.spec().vtep();
            found.put(vtep.toInetAddress(), "the static remote " + remote.spec().name());
        }
        node.peers().hostAddresses().forEach((address, name) -> found.put(address.toInetAddress(), "node " + name));
        found.keySet().removeIf(InetAddress::isLoopbackAddress);
        try {
            var ofInterfaces = new HashSet<>(Set.of(LIMITED_BROADCAST));
            for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
                for (InterfaceAddress own : device.getInterfaceAddresses()) {
                    found.remove(own.getAddress());
                    // An address that was configured without a broadcast address reports the wildcard address.
                    if (own.getBroadcast() != null && !own.getBroadcast().isAnyLocalAddress()) {
                        ofInterfaces.add(own.getBroadcast());
                    }
                    subnetBroadcast(own).ifPresent(ofInterfaces::add);
                }
            }
            broadcasts = ofInterfaces;
        } catch (SocketException e) {
            warnings.accept("cannot list this host's addresses, so they may be mistaken for another member's: " + e);
        }
        members = found;
    }

    /** Returns the last address of an IPv4 subnet, which Linux treats as a broadcast address however it is configured. */
    private static Optional<InetAddress> subnetBroadcast(InterfaceAddress own) {
        int prefix = own.getNetworkPrefixLength();
        if (!(own.getAddress() instanceof Inet4Address) || own.getAddress().isLoopbackAddress() || prefix < 1 || prefix > 30) {
            return Optional.empty();
        }
        int last = (int) IpAddress.of(own.getAddress()).low() | -1 >>> prefix;
        return Optional.of(IpAddress.ofIpv4(last).toInetAddress());
    }

    @Override
    public void close() {
        unwatch.run();
    }
}
