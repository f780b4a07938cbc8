package io.dunlin.node.edge.gateway;

import io.dunlin.vxlan.io.linux.internal.EchoSocket;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;

/** Opens the sockets through which the gateway forwards pings. */
@FunctionalInterface
public interface Echo {
    /**
     * Opens a socket in the network namespace of the calling thread.
     *
     * @throws IOException if this host cannot send echo requests, or has no route to the destination
     */
    EchoSocket open(IpAddress host) throws IOException;
}
