package io.dunlin.node.edge.gateway;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Sends ICMP echo requests, as ping(8) does. A call blocks its platform thread for at most a few seconds. */
@FunctionalInterface
public interface Echo {
    /**
     * Sends an echo request from the network namespace of the calling thread.
     *
     * @param request the request, starting with its ICMP header
     * @return the reply, starting with its ICMP header, or null on timeout
     * @throws IOException if this host cannot send echo requests, or has no route to the destination
     */
    byte @Nullable [] ping(IpAddress host, byte[] request) throws IOException;
}
