package io.dunlin.vxlan;

import io.dunlin.vxlan.internal.FlowHash;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Extension;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import org.jspecify.annotations.Nullable;

/**
 * The pipeline stage that validates IPv4 and IPv6 packets. Packets from workloads and from the underlay are equally
 * untrusted and get the same checks. Later stages rely on its guarantees: the headers are within the packet, the
 * lengths are consistent, and the addresses are unicast.
 *
 * <p>For each valid packet it sets the {@linkplain PacketBatch#transport(int) transport header offset}, the protocol and the
 * {@linkplain PacketBatch#flow(int) flow hash}, and trims any bytes after the IP packet (Ethernet padding).
 *
 * <p>Valid options, extension headers and fragments are accepted.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class IpCheck {
    private static final int LOOSE_SOURCE_ROUTE = 131;
    private static final int STRICT_SOURCE_ROUTE = 137;
    private static final int OPTION_END = 0;
    private static final int OPTION_NOP = 1;

    /**
     * The maximum number of IPv6 extension headers, which bounds the parsing work per packet. Legitimate packets have
     * fewer.
     */
    private static final int MAX_EXTENSIONS = 8;

    private static final int MAX_PACKET = 65_535;

    private IpCheck() {}

    /** Validates a packet that starts with its IP header, and drops it if it is invalid. */
    public static void check(PacketBatch batch, int index) {
        DropReason validate = validate(batch, index, false);
        if (validate != null) {
            batch.drop(index, validate);
        }
    }

    /**
     * Validates a packet like {@link #check}, but also accepts a multicast or broadcast destination. The source of such
     * a packet may be the unspecified address, from which hosts send IGMP and MLD reports.
     */
    public static void checkMulticast(PacketBatch batch, int index) {
        DropReason validate = validate(batch, index, true);
        if (validate != null) {
            batch.drop(index, validate);
        }
    }

    /** Returns whether a valid packet is addressed to a multicast group or to 255.255.255.255. */
    public static boolean isToGroup(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        return IpHeader.version(memory, ip) == 4
                ? isMulticastIpv4(Ipv4Header.destination(memory, ip))
                : isMulticastIpv6(Ipv6Header.destinationHigh(memory, ip));
    }

    private static @Nullable DropReason validate(PacketBatch batch, int i, boolean acceptsGroups) {
        if (batch.length(i) == 0) {
            return DropReason.IP_TRUNCATED;
        }
        return switch (IpHeader.version(batch.memory(), batch.start(i))) {
            case 4 -> validateIpv4(batch, i, acceptsGroups);
            case 6 -> validateIpv6(batch, i, acceptsGroups);
            default -> DropReason.IP_VERSION;
        };
    }

    private static @Nullable DropReason validateIpv4(PacketBatch batch, int i, boolean acceptsGroups) {
        Memory memory = batch.memory();
        int ip = batch.start(i);
        if (!Ipv4Header.checkLength(batch.length(i))) {
            return DropReason.IP_TRUNCATED;
        }
        int header = Ipv4Header.headerLength(memory, ip);
        if (header < Ipv4Header.LENGTH || header > batch.length(i)) {
            return DropReason.IPV4_HEADER_LENGTH;
        }
        int total = Ipv4Header.totalLength(memory, ip);
        if (total < header || total > batch.length(i)) {
            return DropReason.IP_LENGTH;
        }
        if (!Ipv4Header.isChecksumRight(memory, ip, header)) {
            return DropReason.IPV4_CHECKSUM;
        }
        if (header > Ipv4Header.LENGTH && !areOptionsValid(memory, ip, header)) {
            return DropReason.IPV4_OPTION;
        }
        int source = Ipv4Header.source(memory, ip);
        int destination = Ipv4Header.destination(memory, ip);
        if (isMulticastIpv4(destination)) {
            if (!acceptsGroups) {
                return DropReason.MULTICAST;
            }
            if (source != 0 && !isUnicastIpv4(source)) {
                return DropReason.MARTIAN;
            }
        } else if (!isUnicastIpv4(source) || !isUnicastIpv4(destination)) {
            return DropReason.MARTIAN;
        }
        if (Ipv4Header.ttl(memory, ip) == 0) {
            return DropReason.TTL_EXPIRED;
        }
        batch.resize(i, total);

        int protocol = Ipv4Header.protocol(memory, ip);
        int payload = total - header;
        int fragment = Ipv4Header.fragment(memory, ip);
        int offset = (fragment & Ipv4Header.OFFSET_MASK) << 3;
        boolean more = (fragment & Ipv4Header.MORE_FRAGMENTS) != 0;
        if ((more || offset != 0) && !isFragmentValid(protocol, header, offset, payload, more)) {
            return DropReason.IP_FRAGMENT;
        }
        long from = FlowHash.address(source);
        long to = FlowHash.address(destination);
        return validateTransport(batch, i, from, to, protocol, ip + header, payload, offset, more);
    }

    private static @Nullable DropReason validateIpv6(PacketBatch batch, int i, boolean acceptsGroups) {
        Memory memory = batch.memory();
        int ip = batch.start(i);
        if (!Ipv6Header.checkLength(batch.length(i))) {
            return DropReason.IP_TRUNCATED;
        }
        int total = Ipv6Header.LENGTH + Ipv6Header.payloadLength(memory, ip);
        if (total > batch.length(i)) {
            return DropReason.IP_LENGTH;
        }
        long sourceHigh = Ipv6Header.sourceHigh(memory, ip);
        long sourceLow = Ipv6Header.sourceLow(memory, ip);
        long destinationHigh = Ipv6Header.destinationHigh(memory, ip);
        long destinationLow = Ipv6Header.destinationLow(memory, ip);
        if (isMulticastIpv6(destinationHigh)) {
            if (!acceptsGroups) {
                return DropReason.MULTICAST;
            }
            if ((sourceHigh | sourceLow) != 0 && !isUnicastIpv6(sourceHigh, sourceLow)) {
                return DropReason.MARTIAN;
            }
        } else if (!isUnicastIpv6(sourceHigh, sourceLow) || !isUnicastIpv6(destinationHigh, destinationLow)) {
            return DropReason.MARTIAN;
        }
        if (Ipv6Header.hopLimit(memory, ip) == 0) {
            return DropReason.TTL_EXPIRED;
        }
        batch.resize(i, total);

        int next = Ipv6Header.nextHeader(memory, ip);
        int at = ip + Ipv6Header.LENGTH;
        int remaining = total - Ipv6Header.LENGTH;
        int offset = 0;
        boolean more = false;
        boolean seenFragment = false;
        int unfragmentableLength = 0; // length of the extension headers that are repeated in every fragment
        int fragmentBytes = 0; // bytes after the fragment header, including further extension headers
        for (int extensions = 0; Ipv6Extension.isExtension(next); extensions++) {
            // The Hop-by-Hop Options header must immediately follow the IPv6 header (RFC 8200 section 4.1).
            boolean misplaced = next == Ipv6Extension.HOP_BY_HOP && extensions > 0;
            if (misplaced || extensions == MAX_EXTENSIONS || !Ipv6Extension.checkLength(remaining)) {
                return DropReason.IPV6_EXTENSION;
            }
            int length = Ipv6Extension.headerLength(memory, at, next);
            if (length > remaining) {
                return DropReason.IPV6_EXTENSION;
            }
            if (next == Ipv6Extension.ROUTING && Ipv6Extension.routingType(memory, at) == 0) {
                return DropReason.IPV6_EXTENSION; // RFC 5095
            }
            if (next == Ipv6Extension.FRAGMENT) {
                if (seenFragment) {
                    return DropReason.IPV6_EXTENSION;
                }
                seenFragment = true;
                unfragmentableLength = at - ip - Ipv6Header.LENGTH;
                fragmentBytes = remaining - length;
                offset = Ipv6Extension.fragmentOffset(memory, at);
                more = Ipv6Extension.moreFragments(memory, at);
            }
            next = Ipv6Extension.nextHeader(memory, at);
            at += length;
            remaining -= length;
            if (offset != 0) {
                break; // a non-initial fragment has no further headers
            }
        }
        if ((more || offset != 0) && !isFragmentValid(next, unfragmentableLength, offset, fragmentBytes, more)) {
            return DropReason.IP_FRAGMENT;
        }
        long from = FlowHash.address(sourceHigh, sourceLow);
        long to = FlowHash.address(destinationHigh, destinationLow);
        return validateTransport(batch, i, from, to, next, at, remaining, offset, more);
    }

    /**
     * Returns whether a fragment's offset and length are valid (RFC 791, RFC 8200 section 4.5). A fragment that could
     * overwrite the TCP flags during reassembly is invalid (RFC 1858).
     *
     * @param counted the number of header bytes that count toward the reassembled packet's length field: the IPv4
     *     header, or the IPv6 extension headers
     */
    private static boolean isFragmentValid(int protocol, int counted, int offset, int payload, boolean more) {
        return payload > 0
                && (!more || (payload & 7) == 0)
                && counted + offset + payload <= MAX_PACKET
                && !(protocol == IpProtocol.TCP && offset == 8);
    }

    private static @Nullable DropReason validateTransport(
            PacketBatch batch, int i, long from, long to, int protocol, int at, int bytes, int offset, boolean more) {
        if (offset != 0) {
            batch.setTransport(i, protocol, PacketBatch.NO_TRANSPORT);
            batch.setFlow(i, FlowHash.of(from, to, FlowHash.NO_PORTS, 0));
            return null;
        }
        Memory memory = batch.memory();
        boolean fits = switch (protocol) {
            case IpProtocol.TCP -> {
                int header = TcpHeader.checkLength(bytes) ? TcpHeader.headerLength(memory, at) : 0;
                yield header >= TcpHeader.LENGTH && header <= bytes;
            }
            case IpProtocol.UDP -> {
                int length = UdpHeader.checkLength(bytes) ? UdpHeader.datagramLength(memory, at) : 0;
                yield length >= UdpHeader.LENGTH && (more || length <= bytes);
            }
            case IpProtocol.ICMP, IpProtocol.ICMPV6 -> IcmpHeader.checkLength(bytes);
            default -> true;
        };
        if (!fits) {
            return DropReason.TRANSPORT_TRUNCATED;
        }
        if (protocol == IpProtocol.ICMPV6 && isNeighbourDiscovery(IcmpHeader.type(memory, at))) {
            return DropReason.ND_UNANSWERED; // neighbor discovery is link-local and never forwarded (RFC 4861)
        }
        batch.setTransport(i, protocol, at);
        // All fragments of a packet must get the same flow hash. Only the first fragment contains the ports, and later
        // IPv6 fragments may specify an extension header instead of the transport protocol. Fragments are therefore
        // hashed by address only.
        int ports = FlowHash.hasPorts(protocol) && !more ? UdpHeader.ports(memory, at) : FlowHash.NO_PORTS;
        batch.setFlow(i, FlowHash.of(from, to, ports, more ? 0 : protocol));
        return null;
    }

    /**
     * Returns whether the packet is a message of neighbor discovery.
     *
     * @hidden
     */
    public static boolean isNeighbourDiscovery(int icmpv6Type) {
        return icmpv6Type >= IcmpHeader.V6_ROUTER_SOLICITATION && icmpv6Type <= IcmpHeader.V6_REDIRECT;
    }

    private static boolean areOptionsValid(Memory memory, int ip, int header) {
        int at = Ipv4Header.LENGTH;
        while (at < header) {
            int kind = Ipv4Header.optionByte(memory, ip, at);
            if (kind == OPTION_END) {
                return true;
            }
            if (kind == OPTION_NOP) {
                at++;
                continue;
            }
            // Source routing would bypass the forwarding table (RFC 7126 section 4.3).
            if (kind == LOOSE_SOURCE_ROUTE || kind == STRICT_SOURCE_ROUTE || at + 1 >= header) {
                return false;
            }
            int length = Ipv4Header.optionByte(memory, ip, at + 1);
            if (length < 2 || at + length > header) {
                return false;
            }
            at += length;
        }
        return true;
    }

    /** Returns whether the address is in 224.0.0.0/4 or is 255.255.255.255. */
    private static boolean isMulticastIpv4(int address) {
        return address >>> 28 == 0xe || address == -1;
    }

    /** Returns whether Linux routes the address as unicast. That includes 240.0.0.0/4, which some clusters give to pods. */
    private static boolean isUnicastIpv4(int address) {
        int network = address >>> 24;
        return network != 0 && network != 127 && !isMulticastIpv4(address);
    }

    private static boolean isMulticastIpv6(long high) {
        return high >>> 56 == 0xff;
    }

    /**
     * Returns false for multicast, unspecified, loopback, IPv4-compatible and IPv4-mapped addresses (RFC 6890). An
     * IPv4-mapped address would match an IPv4 route.
     */
    private static boolean isUnicastIpv6(long high, long low) {
        return !isMulticastIpv6(high) && !(high == 0 && (low >>> 32 == 0 || IpAddress.isIpv4(high, low)));
    }
}
