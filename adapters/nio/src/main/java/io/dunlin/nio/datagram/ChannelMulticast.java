package io.dunlin.nio.datagram;

import static java.net.StandardSocketOptions.IP_MULTICAST_IF;
import static java.net.StandardSocketOptions.IP_MULTICAST_LOOP;
import static java.net.StandardSocketOptions.IP_MULTICAST_TTL;
import static java.net.StandardSocketOptions.SO_BROADCAST;

import io.dunlin.nio.routing.Routing;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.MembershipKey;
import java.nio.channels.MulticastChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The multicast operations of one channel. Each goes to the overlay or to the host, as the {@link MulticastRoute} decides,
 * and a channel can have memberships on both. Thread-safe.
 */
final class ChannelMulticast {
    private final MulticastChannel owner;
    private final Routing routing;
    private final DatagramChannel host;
    private final DatagramBinding binding;
    private final MulticastRoute route;

    private final boolean isIpv4Only;

    // The keys that were returned, because joining a group again must return the same key. Guarded by this.
    private final Map<MembershipKey, MembershipKey> hostKeys = new HashMap<>();
    private final List<MembershipKey> overlayKeys = new ArrayList<>();

    ChannelMulticast(
            MulticastChannel owner,
            Routing routing,
            DatagramChannel host,
            DatagramBinding binding,
            boolean isIpv4Only) {
        this.owner = owner;
        this.routing = routing;
        this.host = host;
        this.binding = binding;
        this.route = binding.multicastRoute();

        this.isIpv4Only = isIpv4Only;
    }

    /** Returns the socket of the JDK's channel, for operations that neither send nor receive. */
    MulticastSocket socket() {
        return (MulticastSocket) host.socket();
    }

    // ------------------------------------------------------------------ memberships

    /** Joins a group, for all sources if {@code source} is null. */
    synchronized MembershipKey join(InetAddress group, NetworkInterface device, @Nullable InetAddress source)
            throws IOException {
        // The JDK's channel rejects a null interface, but only after its other checks.
        return Objects.nonNull(device) && route.joinsOnOverlay(group, device, binding.local())
                ? joinOnOverlay(group, device, source)
                : joinOnHost(group, device, source);
    }

    private MembershipKey joinOnHost(InetAddress group, NetworkInterface device, @Nullable InetAddress source)
            throws IOException {
        MembershipKey key = source == null ? host.join(group, device) : host.join(group, device, source);
        try {
            binding.prepareForHostGroup();
        } catch (IOException e) {
            key.drop();
            throw e;
        }
        hostKeys.keySet().removeIf(old -> !old.isValid());
        return hostKeys.computeIfAbsent(key, _ -> new HostMembership(owner, key));
    }

    private MembershipKey joinOnOverlay(InetAddress group, NetworkInterface device, @Nullable InetAddress source)
            throws IOException {
        if (!group.isMulticastAddress() || (isIpv4Only && !(group instanceof Inet4Address))) {
            throw new IllegalArgumentException("Invalid group " + group.getHostAddress()
                    + ": expected an address in 224.0.0.0/4" + (isIpv4Only ? "" : " or ff00::/8"));
        }
        if (source != null) {
            OverlayMembership.requireSource(group, source);
        }
        if (!owner.isOpen()) {
            throw new ClosedChannelException();
        }
        requireOverlayMulticast(device);
        MembershipKey key = findOnOverlay(group, source);
        if (key == null) {
            binding.multicast().join(group, source);
            key = new OverlayMembership(owner, binding.multicast(), this, group, device, source);
            try {
                binding.prepareForOverlayGroup();
            } catch (IOException e) {
                key.drop();
                throw e;
            }
            overlayKeys.add(key);
        }
        return key;
    }

    private @Nullable MembershipKey findOnOverlay(InetAddress group, @Nullable InetAddress source) {
        overlayKeys.removeIf(old -> !old.isValid());
        return overlayKeys.stream()
                .filter(key -> key.group().equals(group) && Objects.equals(key.sourceAddress(), source))
                .findFirst()
                .orElse(null);
    }

    /** Joins a group with the semantics of {@link MulticastSocket#joinGroup(SocketAddress, NetworkInterface)}. */
    synchronized void joinGroup(SocketAddress address, @Nullable NetworkInterface device) throws IOException {
        InetAddress group = requireGroup(address);
        if (route.joinsOnOverlay(group, device, binding.local())) {
            if (findForAllSources(group) != null) {
                throw new SocketException("Already a member of group " + group.getHostAddress());
            }
            joinOnOverlay(group, device == null ? outgoingInterface() : device, null);
            return;
        }
        socket().joinGroup(address, device);
        try {
            binding.prepareForHostGroup();
        } catch (IOException e) {
            socket().leaveGroup(address, device);
            throw e;
        }
    }

    /** Leaves a group with the semantics of {@link MulticastSocket#leaveGroup(SocketAddress, NetworkInterface)}. */
    synchronized void leaveGroup(SocketAddress address, @Nullable NetworkInterface device) throws IOException {
        InetAddress group = requireGroup(address);
        if (!route.joinsOnOverlay(group, device, binding.local())) {
            socket().leaveGroup(address, device);
            return;
        }
        MembershipKey key = findForAllSources(group);
        if (key == null) {
            throw new SocketException("Not a member of group " + group.getHostAddress());
        }
        key.drop();
    }

    private @Nullable MembershipKey findForAllSources(InetAddress group) {
        MembershipKey key = findOnOverlay(group, null);
        if (key == null && route.hasMulticast() && binding.multicast().isMember(group)) {
            throw new IllegalStateException(
                    "The memberships of " + group.getHostAddress() + " are source-specific: drop their keys first");
        }
        return key;
    }

    private InetAddress requireGroup(SocketAddress address) throws SocketException {
        if (!(address instanceof InetSocketAddress inet) || inet.isUnresolved()) {
            throw new IllegalArgumentException("Invalid group " + address + ": expected a resolved InetSocketAddress");
        }
        if (!inet.getAddress().isMulticastAddress()) {
            throw new SocketException(
                    "Not a multicast address: " + inet.getAddress().getHostAddress());
        }
        if (!owner.isOpen()) {
            throw new SocketException("Socket is closed");
        }
        return inet.getAddress();
    }

    private void requireOverlayMulticast(NetworkInterface device) throws SocketException {
        if (!route.hasMulticast()) {
            throw new SocketException(
                    routing.hasHost()
                            ? "Multicast is not supported on the overlay interface " + device.getName()
                                    + ": create the network with the multicast option, or choose an interface of the host"
                            : "Multicast is not supported on this overlay network: create it with the multicast option,"
                                    + " or use a provider with host access");
        }
    }

    // ------------------------------------------------------------------ options

    /** Sets IP_MULTICAST_IF on an open channel. The kernel never sees the overlay's interface. */
    synchronized void setInterface(NetworkInterface device) throws IOException {
        if (route.isOverlay(device)) {
            requireOverlayMulticast(device);
        } else {
            host.setOption(IP_MULTICAST_IF, device);
        }
        route.choose(device);
    }

    /** Returns the value of IP_MULTICAST_IF if it is the overlay's interface, and otherwise null. */
    @Nullable
    NetworkInterface overlayInterface() {
        return route.overlayInterface();
    }

    /** Returns the value of IP_MULTICAST_IF, or the JDK's placeholder if it is not set. */
    NetworkInterface outgoingInterface() throws SocketException {
        NetworkInterface ofHost = socket().getNetworkInterface(); // This throws if the channel is closed.
        return Objects.requireNonNullElse(route.overlayInterface(), ofHost);
    }

    /** Applies an option to the overlay, after the JDK's channel has validated and stored its value. */
    synchronized void onOptionChanged(SocketOption<?> name) throws IOException {
        if (!route.hasMulticast()) {
            return;
        }
        if (name.equals(SO_BROADCAST)) {
            binding.multicast().setBroadcast(host.getOption(SO_BROADCAST));
        } else if (name.equals(IP_MULTICAST_TTL)) {
            binding.multicast().setTimeToLive(host.getOption(IP_MULTICAST_TTL));
        } else if (name.equals(IP_MULTICAST_LOOP)) {
            binding.multicast().setLoopback(host.getOption(IP_MULTICAST_LOOP));
        }
    }
}
