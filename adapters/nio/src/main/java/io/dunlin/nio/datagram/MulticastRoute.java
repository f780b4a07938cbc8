package io.dunlin.nio.datagram;

import io.dunlin.nio.routing.Routing;
import io.dunlin.tcp.sockets.internal.UdpSockets;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the network for one channel's multicast and broadcast. Thread-safe.
 *
 * <p>An overlay network with multicast behaves like the interface that has the route for 224.0.0.0/4 on Linux. It is used
 * unless the program selects the host: with IP_MULTICAST_IF, with the scope of an IPv6 address, or by binding an address
 * of the host.
 */
final class MulticastRoute {
    private final Routing routing;

    /** The value of IP_MULTICAST_IF, or null if the program has not chosen an interface. */
    private volatile @Nullable Choice choice;

    private record Choice(NetworkInterface device, boolean isOverlay) {}

    MulticastRoute(Routing routing) {
        this.routing = routing;
    }

    /** Returns whether the overlay carries multicast at all. */
    boolean hasMulticast() {
        UdpSockets udp = routing.udp();
        return udp != null && udp.hasMulticast();
    }

    /** Returns whether an interface stands for the overlay. Without host access, every interface does. */
    boolean isOverlay(NetworkInterface device) {
        return !routing.hasHost()
                || (!isPlaceholder(device) && device.inetAddresses().anyMatch(routing::isOverlay));
    }

    /** The JDK's placeholder for the default interface has the wildcard address. */
    static boolean isPlaceholder(NetworkInterface device) {
        return device.inetAddresses().anyMatch(InetAddress::isAnyLocalAddress);
    }

    void choose(NetworkInterface device) {
        choice = isPlaceholder(device) ? null : new Choice(device, isOverlay(device));
    }

    /** Returns the chosen interface if it is the overlay's, and otherwise null. */
    @Nullable
    NetworkInterface overlayInterface() {
        Choice current = choice;
        return current != null && current.isOverlay() ? current.device() : null;
    }

    /** Returns whether an address is a group or 255.255.255.255, which the overlay carries and the host has too. */
    boolean isOnBothNetworks(InetAddress address) {
        UdpSockets udp = routing.udp();
        return udp != null && udp.isGroupOrBroadcast(address) && !routing.isOverlay(address) && !hasScope(address);
    }

    /** The overlay's interface has the index 0, so any other scope is an interface of the host. */
    private static boolean hasScope(InetAddress address) {
        return address instanceof Inet6Address ipv6 && ipv6.getScopeId() != 0;
    }

    /**
     * Returns whether a datagram to an address outside the overlay's subnets is a multicast or broadcast on the overlay.
     *
     * @param local the channel's bound address, or null
     */
    boolean usesOverlay(InetAddress destination, @Nullable InetSocketAddress local) {
        Choice current = choice;
        if (current != null && destination.isMulticastAddress()) {
            return current.isOverlay() && !hasScope(destination);
        }
        if (!isOnBothNetworks(destination)) {
            return false;
        }
        // Linux also applies IP_MULTICAST_IF to 255.255.255.255.
        return current != null ? current.isOverlay() : local == null || !isHostAddress(local.getAddress());
    }

    private boolean isHostAddress(InetAddress address) {
        return !address.isAnyLocalAddress() && !routing.isOverlay(address) && !isOnBothNetworks(address);
    }

    /** Returns whether a membership is on the overlay. A null interface stands for the outgoing one, as in the JDK. */
    boolean joinsOnOverlay(InetAddress group, @Nullable NetworkInterface device, @Nullable InetSocketAddress local) {
        if (device != null && !isPlaceholder(device)) {
            return isOverlay(device);
        }
        return !routing.hasHost() || usesOverlay(group, local);
    }
}
