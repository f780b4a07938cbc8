package io.dunlin.tcp.sockets.internal;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;

/**
 * A network that carries multicast and broadcast, as a {@link SocketStack} sees it. The stack reports its memberships
 * through this interface instead of with IGMP or MLD. Implementations must be thread-safe. They are called without the
 * socket stack's lock, and may block briefly.
 */
public interface MulticastLink {
    /**
     * Asks for the datagrams of a group. Called once for each socket that joins it.
     *
     * @throws IllegalStateException if the endpoint cannot join another group
     */
    void join(IpAddress group);

    /** Reverts one call of {@link #join}. Has no effect after the endpoint has been closed. */
    void leave(IpAddress group);

    /** Returns the broadcast addresses of the network's IPv4 subnets. */
    List<IpAddress> broadcastAddresses();
}
