package io.dunlin.tcp.sockets;

import io.dunlin.vxlan.wire.IpAddress;

/**
 * Provides reachability information to a {@link SocketHost}, so that connecting to an unreachable address fails fast.
 * Implementations must be thread-safe.
 */
public interface Routes {
    /** Returns whether there is a route to the address. Must not block. */
    default boolean hasRoute(IpAddress address) {
        return true;
    }

    /**
     * Returns whether the address is in a directly attached subnet but is not assigned to any endpoint. Called without
     * holding the socket stack's lock, and may block briefly.
     */
    default boolean isUnassigned(IpAddress address) {
        return false;
    }
}
