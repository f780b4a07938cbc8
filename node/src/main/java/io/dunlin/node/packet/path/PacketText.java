package io.dunlin.node.packet.path;

import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.node.packet.transit.PathFrame;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.ArpMessage;
import io.dunlin.vxlan.wire.internal.EthernetHeader;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import io.dunlin.vxlan.wire.internal.VxlanHeader;

/** Formats packets for a trace. It accepts malformed input, and describes as much as it can parse. */
final class PacketText {
    private PacketText() {}

    /** Describes an underlay datagram: its VXLAN and Ethernet headers and their payload. */
    static String ofDatagram(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int offset = batch.start(index);
        int bytes = batch.length(index);
        if (EspHeader.checkLength(bytes) && EspHeader.spi(memory, offset) < 0) {
            return bytes + " B ESP, SPI " + new Spi(EspHeader.spi(memory, offset)) + ", sequence "
                    + Integer.toUnsignedString(EspHeader.sequence(memory, offset));
        }
        if (PathFrame.is(batch, index)) {
            return bytes + " B " + PathFrame.describe(batch, index);
        }
        if (!VxlanHeader.checkLength(bytes) || !EthernetHeader.checkLength(bytes - VxlanHeader.LENGTH)) {
            return bytes + " B too short for VXLAN and Ethernet";
        }
        int ethernet = offset + VxlanHeader.LENGTH;
        int payload = ethernet + EthernetHeader.LENGTH;
        int remaining = bytes - (payload - offset);
        int type = EthernetHeader.type(memory, ethernet);
        String inner = switch (type) {
            case EthernetHeader.TYPE_ARP -> ofArp(memory, payload, remaining);
            case EthernetHeader.TYPE_IPV4, EthernetHeader.TYPE_IPV6 -> ofPacket(memory, payload, remaining);
            default -> "EtherType 0x%04x".formatted(type);
        };
        return bytes + " B VXLAN, VNI " + VxlanHeader.vni(memory, offset) + ", " + inner;
    }

    static String ofPacket(PacketBatch batch, int index) {
        return ofPacket(batch.memory(), batch.start(index), batch.length(index));
    }

    private static String ofPacket(Memory memory, int ip, int bytes) {
        if (Ipv4Header.checkLength(bytes) && IpHeader.version(memory, ip) == 4) {
            int header = Ipv4Header.headerLength(memory, ip);
            return bytes + " B "
                    + IpHeader.source(memory, ip) + " → "
                    + IpHeader.destination(memory, ip) + " "
                    + ofTransport(memory, Ipv4Header.protocol(memory, ip), ip + header, bytes - header);
        }
        if (Ipv6Header.checkLength(bytes) && IpHeader.version(memory, ip) == 6) {
            return bytes + " B "
                    + IpHeader.source(memory, ip) + " → "
                    + IpHeader.destination(memory, ip) + " "
                    + ofTransport(
                            memory,
                            Ipv6Header.nextHeader(memory, ip),
                            ip + Ipv6Header.LENGTH,
                            bytes - Ipv6Header.LENGTH);
        }
        return bytes + " B, not an IP packet";
    }

    private static String ofTransport(Memory memory, int protocol, int offset, int bytes) {
        return switch (protocol) {
            case IpProtocol.TCP -> "TCP" + ports(memory, offset, bytes);
            case IpProtocol.UDP -> "UDP" + ports(memory, offset, bytes);
            case IpProtocol.ICMP -> "ICMP" + type(memory, offset, bytes);
            case IpProtocol.ICMPV6 -> "ICMPv6" + type(memory, offset, bytes);
            default -> "protocol " + protocol;
        };
    }

    private static String ports(Memory memory, int offset, int bytes) {
        return UdpHeader.checkLength(bytes)
                ? " " + UdpHeader.sourcePort(memory, offset) + " → " + UdpHeader.destinationPort(memory, offset)
                : "";
    }

    private static String type(Memory memory, int offset, int bytes) {
        return IcmpHeader.checkLength(bytes)
                ? " type " + IcmpHeader.type(memory, offset) + " code " + IcmpHeader.code(memory, offset)
                : "";
    }

    private static String ofArp(Memory memory, int arp, int bytes) {
        if (!ArpMessage.checkLength(bytes)) {
            return "ARP, truncated";
        }
        String target = IpAddress.ofIpv4(ArpMessage.targetIpv4(memory, arp)).toString();
        String sender = IpAddress.ofIpv4(ArpMessage.senderIpv4(memory, arp)).toString();
        return switch (ArpMessage.operation(memory, arp)) {
            case ArpMessage.REQUEST -> "ARP who has " + target + ", tell " + sender;
            case ArpMessage.REPLY -> "ARP reply from " + sender;
            default -> "ARP";
        };
    }
}
