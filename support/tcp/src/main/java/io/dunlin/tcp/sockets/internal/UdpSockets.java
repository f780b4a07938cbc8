package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.GroupAddresses;
import io.dunlin.tcp.Loopback;
import io.dunlin.tcp.UdpPort;
import io.dunlin.vxlan.wire.IpAddress;
import java.lang.ref.Cleaner.Cleanable;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Binds the non-blocking UDP sockets of a {@link SocketStack}, on which datagram channels are built. Thread-safe. */
public final class UdpSockets {
    private final SocketStack host;
    private final List<IpAddress> addresses;
    private final Routes routes;
    private final @Nullable MulticastLink link;
    private final GroupAddresses groups;

    /** The sockets that wait for space in the device's transmit queue. Guarded by the socket stack's lock. */
    private final Queue<UdpSocket> blockedSenders = new ArrayDeque<>();

    UdpSockets(SocketStack host, List<IpAddress> addresses, Routes routes, @Nullable MulticastLink link) {
        this.host = host;
        this.addresses = addresses;
        this.routes = routes;
        this.link = link;
        this.groups = link == null ? GroupAddresses.NONE : GroupAddresses.withBroadcasts(link.broadcastAddresses());
    }

    /**
     * Binds a socket like the other method, with memberships and options that the caller controls and must close. On a
     * network with multicast, the address may also be a group or a broadcast address, to receive only what is sent there.
     */
    public UdpSocket bind(
            @Nullable InetAddress address, int port, boolean isShared, MulticastState multicast, Runnable changed)
            throws SocketException {
        IpAddress local = address == null ? null : IpAddress.of(address);
        if (address != null
                && local != null
                && !address.isAnyLocalAddress()
                && !addresses.contains(local)
                && !groups.contains(local)
                && !Loopback.is(local)) {
            throw new BindException("Cannot assign requested address");
        }
        host.lock();
        try {
            requireOpen();
            return new UdpSocket(host, this, multicast, changed, onChange -> {
                UdpPort bound = host.udp().bind(local, port, isShared, onChange);
                if (bound == null) {
                    throw PortBindings.inUse();
                }
                bound.setMulticast(multicast);
                return bound;
            });
        } finally {
            host.unlock();
        }
    }

    /**
     * Runs an action at most once: when an adapter's socket has become unreachable, or when the result is cleaned. The
     * JDK closes its datagram sockets and channels in this way.
     *
     * @param usesHost whether the socket keeps working on the host's network after the socket stack is closed. If it does
     *     not, becoming unreachable has no effect from then on
     * @param close must not refer to the socket, and must not wait for a peer
     */
    public Cleanable closeWhenUnreachable(Object socket, boolean usesHost, Runnable close) {
        return host.cleaner().register(socket, usesHost, close);
    }

    /** Returns whether a socket is bound to the port, and to the address or a wildcard that includes it. */
    public boolean isBound(InetSocketAddress local) {
        IpAddress address = IpAddress.of(local.getAddress());
        host.lock();
        try {
            return host.udp().isBound(address, local.getPort());
        } finally {
            host.unlock();
        }
    }

    /** Returns whether the endpoint's network carries multicast and broadcast. */
    public boolean hasMulticast() {
        return link != null;
    }

    /**
     * Returns whether the address is a multicast group or a broadcast address that this endpoint can use. That requires a
     * network with multicast, and a local address of the same IP version.
     */
    public boolean isGroupOrBroadcast(InetAddress address) {
        if (link == null) {
            return false;
        }
        IpAddress candidate = IpAddress.of(address);
        return groups.contains(candidate) && hasAddressLike(candidate);
    }

    private boolean hasAddressLike(IpAddress other) {
        for (int i = 0; i < addresses.size(); i++) {
            if (addresses.get(i).isIpv4() == other.isIpv4()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the state of a new socket, which has joined no group. */
    public MulticastState newMulticastState() {
        return new MulticastState(this);
    }

    GroupAddresses groups() {
        return groups;
    }

    void join(IpAddress group) throws SocketException {
        requireOpen();
        if (link == null) {
            throw new SocketException(
                    "Cannot join " + group + ": the overlay network was created without the multicast option");
        }
        if (!hasAddressLike(group)) {
            throw new SocketException("Cannot join " + group + ": the overlay endpoint has no "
                    + (group.isIpv4() ? "IPv4" : "IPv6") + " address");
        }
        try {
            link.join(group);
        } catch (IllegalStateException e) {
            throw new SocketException("Cannot join " + group + ": " + e.getMessage(), e);
        }
    }

    void leave(IpAddress group) {
        if (link != null) {
            link.leave(group);
        }
    }

    void requireOpen() throws SocketException {
        if (host.isClosed()) {
            throw new SocketException("Network is down: the overlay endpoint is closed");
        }
    }

    boolean hasRoute(IpAddress destination) {
        return Loopback.is(destination) || groups.contains(destination) || routes.hasRoute(destination);
    }

    /** Notifies a socket after the next poll by the data path worker. The caller must hold the socket stack's lock. */
    void addBlockedSender(UdpSocket socket) {
        blockedSenders.add(socket);
    }

    /** Called with the socket stack's lock held, after the data path worker has emptied the transmit queue. */
    void afterPoll() {
        while (!blockedSenders.isEmpty()) {
            blockedSenders.remove().resumeSending();
        }
    }
}
