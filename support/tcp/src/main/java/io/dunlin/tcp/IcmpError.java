package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import org.jspecify.annotations.Nullable;

/** A received ICMP error (RFC 792, RFC 4443). It embeds the beginning of the outgoing packet that caused the error. */
final class IcmpError {
    private static final int MIN_QUOTED_BYTES = 8;

    // The codes for "communication administratively prohibited" (RFC 1812 section 5.2.7.1, RFC 4443 section 3.1).
    private static final int PROHIBITED = 13;
    private static final int V6_PROHIBITED = 1;

    private final Memory packet;
    private final int at;
    private final int inner;
    private final int transport;

    private IcmpError(Memory packet, int at, int inner, int transport) {
        this.packet = packet;
        this.at = at;
        this.inner = inner;
        this.transport = transport;
    }

    /**
     * Parses an ICMP message.
     *
     * @param at the offset of the ICMP header
     * @return the error, or null if the message is not an error or the embedded packet is too short
     */
    static @Nullable IcmpError read(Memory packet, int at, int bytes) {
        int inner = at + IcmpHeader.LENGTH;
        if (!IcmpHeader.checkLength(bytes - at) || bytes - inner < Ipv4Header.LENGTH) {
            return null;
        }
        boolean isIpv4 = IpHeader.version(packet, 0) == 4;
        int type = IcmpHeader.type(packet, at);
        boolean isError = isIpv4 ? type == IcmpHeader.UNREACHABLE : type < IcmpHeader.V6_FIRST_INFORMATIONAL;
        int header = isIpv4 ? Ipv4Header.headerLength(packet, inner) : Ipv6Header.LENGTH;
        int transport = inner + header;
        return !isError
                        || IpHeader.version(packet, inner) != (isIpv4 ? 4 : 6)
                        || header < Ipv4Header.LENGTH
                        || bytes - transport < MIN_QUOTED_BYTES
                ? null
                : new IcmpError(packet, at, inner, transport);
    }

    /** Returns the IP protocol number of the original packet embedded in the ICMP error. */
    int protocol() {
        return Transport.protocol(packet, inner);
    }

    /**
     * Returns the four-tuple of the original packet embedded in the ICMP error. That packet's source is the local
     * address.
     */
    FourTuple tuple() {
        return new FourTuple(
                IpHeader.source(packet, inner),
                packet.u16(transport + UdpHeader.SOURCE_PORT), // TCP and UDP have their ports at the same offsets.
                IpHeader.destination(packet, inner),
                packet.u16(transport + UdpHeader.DESTINATION_PORT));
    }

    /**
     * Returns the transport header offset of the original packet embedded in the ICMP error. At least eight bytes of
     * that header are present.
     */
    int transport() {
        return transport;
    }

    /** Returns the connection failure that corresponds to this ICMP error, or null for a "packet too big" error. */
    @Nullable
    TcpFailure reason() {
        boolean isIpv4 = IpHeader.version(packet, 0) == 4;
        int type = IcmpHeader.type(packet, at);
        int code = IcmpHeader.code(packet, at);
        boolean isTooBig = isIpv4 ? code == IcmpHeader.FRAGMENTATION_NEEDED : type == IcmpHeader.V6_TOO_BIG;
        if (isTooBig) {
            return null;
        }
        boolean isRefusal = code == (isIpv4 ? IcmpHeader.PORT_UNREACHABLE : IcmpHeader.V6_PORT_UNREACHABLE);
        return isRefusal ? TcpFailure.REFUSED : TcpFailure.UNREACHABLE;
    }

    /** Returns whether a filter, such as a network policy, has refused the original packet. */
    boolean isProhibited() {
        int code = IcmpHeader.code(packet, at);
        return IpHeader.version(packet, 0) == 4
                ? code == PROHIBITED
                : IcmpHeader.type(packet, at) == IcmpHeader.V6_UNREACHABLE && code == V6_PROHIBITED;
    }

    /** Returns the path MTU from a "packet too big" error. */
    int mtu() {
        return IpHeader.version(packet, 0) == 4
                ? packet.u16(at + IcmpHeader.REST + 2)
                : packet.i32(at + IcmpHeader.REST);
    }
}
