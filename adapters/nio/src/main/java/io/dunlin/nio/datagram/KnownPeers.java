package io.dunlin.nio.datagram;

import io.dunlin.tcp.sockets.internal.UdpSockets;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The addresses to which a socket has recently sent datagrams on a network where it does not listen. The socket needs a
 * port on that network to receive replies, and this filter keeps that port from becoming a second listener.
 * Thread-safe.
 */
final class KnownPeers {
    private static final int MAX_PEERS = 1024;
    private static final InetAddress LIMITED_BROADCAST =
            IpAddress.parse("255.255.255.255").toInetAddress();

    /** Ordered from the least to the most recently used. */
    private final LinkedHashMap<InetAddress, Boolean> peers = new LinkedHashMap<>(4, 0.75f, true);

    private @Nullable Set<InetAddress> broadcastAddresses;
    private boolean acceptsLoopback;
    private boolean acceptsAll;

    /** Accepts replies to a datagram that is sent to the given address. */
    synchronized void add(InetAddress destination, UdpSockets overlay) throws SocketException {
        if (acceptsAll || contains(destination)) {
            return;
        }
        remember(destination);
        // A reply over loopback may come from another loopback address, and a reply to a group from any address.
        acceptsLoopback |= destination.isLoopbackAddress() || destination.isAnyLocalAddress();
        acceptsAll = destination.isMulticastAddress()
                || overlay.isGroupOrBroadcast(destination)
                || broadcastAddresses().contains(destination);
    }

    /** Records exactly this address, even if it is a group. */
    synchronized void remember(InetAddress destination) {
        if (peers.put(destination, true) == null && peers.size() > MAX_PEERS) {
            peers.pollFirstEntry();
        }
    }

    /** Returns whether exactly this address is recorded. */
    synchronized boolean contains(InetAddress address) {
        return peers.get(address) != null;
    }

    synchronized boolean accepts(InetAddress sender) {
        return acceptsAll || (acceptsLoopback && sender.isLoopbackAddress()) || contains(sender);
    }

    private Set<InetAddress> broadcastAddresses() throws SocketException {
        if (broadcastAddresses == null) {
            var found = new HashSet<>(Set.of(LIMITED_BROADCAST));
            for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
                for (InterfaceAddress address : device.getInterfaceAddresses()) {
                    if (address.getBroadcast() != null) {
                        found.add(address.getBroadcast());
                    }
                }
            }
            broadcastAddresses = found;
        }
        return broadcastAddresses;
    }
}
