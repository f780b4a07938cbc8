package io.dunlin.node.packet.path;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * Matches a backend's ICMP error, such as "port unreachable", to an external client's flow. The error quotes the packet
 * that caused it (RFC 792, RFC 4443). No earlier stage has validated the quoted packet.
 */
final class QuotedClient {
    /**
     * The minimum number of transport header bytes that an ICMP error must quote. These bytes include the port numbers.
     */
    private static final int QUOTED = 8;

    private QuotedClient() {}

    /**
     * Reads the ports and protocol of the packet quoted in an ICMP error, and stores them with the VNI in the flow key.
     * The key must already hold the client and backend addresses.
     *
     * @param index the index of a packet that passed IpCheck and has a transport header
     * @return false if the packet is not an ICMP error about a TCP or UDP packet from that client to that backend
     */
    static boolean read(PacketBatch batch, int index, ClientKey key, int vni) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int icmp = batch.transport(index);
        int quoted = icmp + IcmpHeader.LENGTH;
        int remaining = ip + batch.length(index) - quoted;
        boolean isIpv4 = IpHeader.version(memory, ip) == 4;
        boolean isError = isIpv4
                ? batch.protocol(index) == IpProtocol.ICMP && IcmpHeader.type(memory, icmp) == IcmpHeader.UNREACHABLE
                : batch.protocol(index) == IpProtocol.ICMPV6
                        && IcmpHeader.type(memory, icmp) < IcmpHeader.V6_FIRST_INFORMATIONAL;
        if (!isError
                || remaining < (isIpv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH) + QUOTED
                || IpHeader.version(memory, quoted) != (isIpv4 ? 4 : 6)) {
            return false;
        }
        int header = isIpv4 ? Ipv4Header.headerLength(memory, quoted) : Ipv6Header.LENGTH;
        int protocol = isIpv4 ? Ipv4Header.protocol(memory, quoted) : Ipv6Header.nextHeader(memory, quoted);
        boolean isAboutClient = header >= Ipv4Header.LENGTH
                && remaining >= header + QUOTED
                && (protocol == IpProtocol.UDP || protocol == IpProtocol.TCP)
                && IpHeader.sourceLow(memory, quoted) == key.clientLow
                && IpHeader.sourceHigh(memory, quoted) == key.clientHigh
                && IpHeader.destinationLow(memory, quoted) == key.backendLow
                && IpHeader.destinationHigh(memory, quoted) == key.backendHigh;
        if (isAboutClient) {
            int transport = quoted + header;
            key.ports(
                    UdpHeader.sourcePort(memory, transport),
                    UdpHeader.destinationPort(memory, transport),
                    protocol,
                    vni);
        }
        return isAboutClient;
    }
}
