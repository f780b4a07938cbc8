package io.dunlin.node.packet.routes;

import io.dunlin.vxlan.wire.IpAddress;

/** The place to which a packet is sent first, or from which it was received. */
public sealed interface NextHop {
    /** A UDP address and port. Packets to it leave from the node's listening port. */
    record Udp(IpAddress address, int port) implements NextHop {
        public Udp {
            if (port < 1 || port > 65_535) {
                throw new IllegalArgumentException("port " + port + " of " + address + ": expected 1 to 65535");
            }
        }

        @Override
        public String toString() {
            return (address.isIpv4() ? address.toString() : "[" + address + "]") + ":" + port;
        }
    }

    /** The link with the node that has this node ID. */
    record OverLink(long node) implements NextHop {}
}
