package io.dunlin.nio.datagram;

import io.dunlin.nio.routing.Routing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.MembershipKey;
import java.nio.channels.MulticastChannel;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Passes a channel's multicast operations to the host, and rejects those that refer to the overlay. Thread-safe. */
final class HostMulticast {
    private final Routing routing;
    private final DatagramChannel host;
    private final DatagramBinding binding;

    /** The keys that were returned, by the JDK's key, because joining a group again must return the same key. */
    private final Map<MembershipKey, MembershipKey> memberships = new HashMap<>();

    HostMulticast(Routing routing, DatagramChannel host, DatagramBinding binding) {
        this.routing = routing;
        this.host = host;
        this.binding = binding;
    }

    /** Returns the socket of the JDK's channel, for operations that neither send nor receive. */
    MulticastSocket socket() {
        return (MulticastSocket) host.socket();
    }

    /** Joins a group, for all sources if {@code source} is null. */
    synchronized MembershipKey join(
            MulticastChannel owner, InetAddress group, NetworkInterface device, @Nullable InetAddress source)
            throws IOException {
        requireHost(device);
        MembershipKey key = source == null ? host.join(group, device) : host.join(group, device, source);
        try {
            binding.prepareForGroup();
        } catch (IOException e) {
            key.drop();
            throw e;
        }
        memberships.keySet().removeIf(old -> !old.isValid());
        return memberships.computeIfAbsent(key, _ -> new GroupMembership(owner, key));
    }

    /** Joins a group with the semantics of {@link MulticastSocket#joinGroup(SocketAddress, NetworkInterface)}. */
    void joinGroup(SocketAddress group, @Nullable NetworkInterface device) throws IOException {
        requireHost(device);
        socket().joinGroup(group, device);
        try {
            binding.prepareForGroup();
        } catch (IOException e) {
            socket().leaveGroup(group, device);
            throw e;
        }
    }

    /** Throws unless multicast is possible on the given interface, or on the default interface if it is null. */
    void requireHost(@Nullable NetworkInterface device) throws SocketException {
        if (!routing.hasHost()) {
            throw new SocketException(
                    "Multicast is not supported on an overlay network: use unicast, or a provider with host access");
        }
        if (device != null && device.inetAddresses().anyMatch(this::isOverlayAddress)) {
            throw new SocketException("Multicast is not supported on the overlay interface " + device.getName()
                    + ": use unicast to the members' names, or choose an interface of the host");
        }
    }

    /** The JDK's placeholder for the default interface has the wildcard address. */
    private boolean isOverlayAddress(InetAddress address) {
        return !address.isAnyLocalAddress() && routing.isOverlay(address);
    }
}
