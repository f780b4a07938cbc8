package io.dunlin.tcp.sockets;

import io.dunlin.vxlan.wire.IpAddress;

/**
 * Tells a {@link SocketHost} which addresses it can reach, so that an attempt to connect to an unreachable address
 * fails early. Implementations are thread-safe.
 */
public interface Routes {
    /** Returns whether packets for the address can leave the host at all. Must not block. */
    default boolean hasRoute(IpAddress address) {
        return true;
    }

    /**
     * Returns whether the address is in a directly attached subnet but is unassigned. Called without the host's lock,
     * and may block briefly.
     */
    default boolean isUnassigned(IpAddress address) {
        return false;
    }
}
