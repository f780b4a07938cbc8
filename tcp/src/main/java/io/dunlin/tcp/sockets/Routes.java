package io.dunlin.tcp.sockets;

import io.dunlin.vxlan.wire.IpAddress;

/** Tells a {@link SocketHost} which addresses it can reach, so that a hopeless connection attempt fails early. Implementations are thread-safe. */
public interface Routes {
    /** Returns whether packets for the address can leave the host at all. Must not block. */
    default boolean hasRoute(IpAddress address) {
        return true;
    }

    /** Returns whether the address belongs to a directly attached subnet and is assigned to nobody. Is called without the host's lock, and may block briefly. */
    default boolean isUnassigned(IpAddress address) {
        return false;
    }
}
