package io.dunlin.node.edge.gateway;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * The four-tuple of an egress flow.
 *
 * @param client the workload's address
 * @param target the destination address outside the overlay
 */
record Flow(IpAddress client, int clientPort, IpAddress target, int targetPort) {
    /**
     * Returns the four-tuple of a UDP datagram sent by a workload.
     *
     * @param ip the offset of the IP header
     * @param udp the offset of the UDP header
     */
    static Flow of(Memory memory, int ip, int udp) {
        return new Flow(
                IpHeader.source(memory, ip),
                UdpHeader.sourcePort(memory, udp),
                IpHeader.destination(memory, ip),
                UdpHeader.destinationPort(memory, udp));
    }

    /** Returns whether a workload's datagram belongs to this flow. Does not allocate. */
    boolean matches(Memory memory, int ip, int udp) {
        return clientPort == UdpHeader.sourcePort(memory, udp)
                && targetPort == UdpHeader.destinationPort(memory, udp)
                && client.low() == IpHeader.sourceLow(memory, ip)
                && client.high() == IpHeader.sourceHigh(memory, ip)
                && target.low() == IpHeader.destinationLow(memory, ip)
                && target.high() == IpHeader.destinationHigh(memory, ip);
    }
}
