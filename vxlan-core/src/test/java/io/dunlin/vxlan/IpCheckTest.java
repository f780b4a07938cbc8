package io.dunlin.vxlan;

import static io.dunlin.testkit.Frames.payload;
import static io.dunlin.vxlan.IpPackets.NOTHING;
import static io.dunlin.vxlan.IpPackets.TCP;
import static io.dunlin.vxlan.IpPackets.UDP;
import static io.dunlin.vxlan.IpPackets.ipv4;
import static io.dunlin.vxlan.IpPackets.ipv6;
import static io.dunlin.vxlan.IpPackets.withExtensions;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which packets {@link IpCheck} drops, and for which reason. */
class IpCheckTest {
    private static Arguments bad(String what, DropReason reason, byte[] packet) {
        return Arguments.of(what, reason, packet);
    }

    static Stream<Arguments> badPackets() {
        byte[] udpPastEnd = UDP.with(5, 49).bytes();
        return Stream.of(
                bad("nothing", DropReason.IP_TRUNCATED, NOTHING),
                bad("version 0", DropReason.IP_VERSION, ipv4().version(0).bytes()),
                bad("version 5", DropReason.IP_VERSION, ipv4().version(5).bytes()),
                bad("version 7", DropReason.IP_VERSION, ipv6().version(7).bytes()),
                bad(
                        "header of 16 bytes",
                        DropReason.IPV4_HEADER_LENGTH,
                        ipv4().headerWords(4).bytes()),
                bad(
                        "header of 0 bytes",
                        DropReason.IPV4_HEADER_LENGTH,
                        ipv4().headerWords(0).bytes()),
                bad(
                        "header beyond the packet",
                        DropReason.IPV4_HEADER_LENGTH,
                        ipv4().carrying(Transport.raw(253, NOTHING))
                                .headerWords(6)
                                .bytes()),
                bad(
                        "total length below the header",
                        DropReason.IP_LENGTH,
                        ipv4().totalLength(19).bytes()),
                bad(
                        "total length 0, as from segmentation offload",
                        DropReason.IP_LENGTH,
                        ipv4().totalLength(0).bytes()),
                bad(
                        "total length beyond the packet",
                        DropReason.IP_LENGTH,
                        ipv4().totalLength(69).bytes()),
                bad(
                        "IPv6 payload length beyond the packet",
                        DropReason.IP_LENGTH,
                        ipv6().payloadLength(49).bytes()),
                bad(
                        "wrong checksum",
                        DropReason.IPV4_CHECKSUM,
                        ipv4().checksum(0x1111).bytes()),
                bad("checksum 0", DropReason.IPV4_CHECKSUM, ipv4().checksum(0).bytes()),
                bad(
                        "loose source route",
                        DropReason.IPV4_OPTION,
                        ipv4().options(131, 7, 4, 10, 0, 0, 9).bytes()),
                bad(
                        "strict source route",
                        DropReason.IPV4_OPTION,
                        ipv4().options(1, 137, 7, 4, 10, 0, 0, 9).bytes()),
                bad(
                        "option of length 0",
                        DropReason.IPV4_OPTION,
                        ipv4().options(7, 0, 0, 0).bytes()),
                bad(
                        "option of length 1",
                        DropReason.IPV4_OPTION,
                        ipv4().options(7, 1, 0, 0).bytes()),
                bad(
                        "option beyond the header",
                        DropReason.IPV4_OPTION,
                        ipv4().options(7, 5, 4, 0).bytes()),
                bad(
                        "option without its length",
                        DropReason.IPV4_OPTION,
                        ipv4().options(1, 1, 1, 7).bytes()),
                bad(
                        "to a group",
                        DropReason.MULTICAST,
                        ipv4("10.0.0.2", "224.0.0.251").bytes()),
                bad(
                        "to the last group",
                        DropReason.MULTICAST,
                        ipv4("10.0.0.2", "239.255.255.255").bytes()),
                bad(
                        "to all",
                        DropReason.MULTICAST,
                        ipv4("10.0.0.2", "255.255.255.255").bytes()),
                bad(
                        "to an IPv6 group",
                        DropReason.MULTICAST,
                        ipv6("fd00::2", "ff02::fb").bytes()),
                bad(
                        "from loopback",
                        DropReason.MARTIAN,
                        ipv4("127.0.0.1", "10.0.0.3").bytes()),
                bad(
                        "to loopback",
                        DropReason.MARTIAN,
                        ipv4("10.0.0.2", "127.255.0.1").bytes()),
                bad(
                        "from 0.0.0.0",
                        DropReason.MARTIAN,
                        ipv4("0.0.0.0", "10.0.0.3").bytes()),
                bad(
                        "to 0.1.2.3",
                        DropReason.MARTIAN,
                        ipv4("10.0.0.2", "0.1.2.3").bytes()),
                bad(
                        "from a group",
                        DropReason.MARTIAN,
                        ipv4("224.0.0.1", "10.0.0.3").bytes()),
                bad(
                        "from the broadcast address",
                        DropReason.MARTIAN,
                        ipv4("255.255.255.255", "10.0.0.3").bytes()),
                bad(
                        "from all",
                        DropReason.MARTIAN,
                        ipv4("255.255.255.255", "10.0.0.3").bytes()),
                bad("from ::", DropReason.MARTIAN, ipv6("::", "fd00::3").bytes()),
                bad("from ::1", DropReason.MARTIAN, ipv6("::1", "fd00::3").bytes()),
                bad("to ::1", DropReason.MARTIAN, ipv6("fd00::2", "::1").bytes()),
                bad(
                        "from an IPv6 group",
                        DropReason.MARTIAN,
                        ipv6("ff02::1", "fd00::3").bytes()),
                bad(
                        "to an IPv4-compatible address",
                        DropReason.MARTIAN,
                        ipv6("fd00::2", "::10.0.0.3").bytes()),
                bad(
                        "from an IPv4-mapped address",
                        DropReason.MARTIAN,
                        Ipv6Packet.of(IpAddress.parse("10.0.0.2"), IpAddress.parse("fd00::3"))
                                .carrying(UDP)
                                .bytes()),
                bad(
                        "to an IPv4-mapped address",
                        DropReason.MARTIAN,
                        Ipv6Packet.of(IpAddress.parse("fd00::2"), IpAddress.parse("10.0.0.3"))
                                .carrying(UDP)
                                .bytes()),
                bad("TTL 0", DropReason.TTL_EXPIRED, ipv4().ttl(0).bytes()),
                bad("hop limit 0", DropReason.TTL_EXPIRED, ipv6().hopLimit(0).bytes()),
                bad(
                        "fragment of an odd size",
                        DropReason.IP_FRAGMENT,
                        ipv4().carrying(Transport.raw(17, payload(20)))
                                .flagsAndOffset(0x2001)
                                .bytes()),
                bad(
                        "fragment without content",
                        DropReason.IP_FRAGMENT,
                        ipv4().carrying(Transport.raw(17, NOTHING))
                                .flagsAndOffset(0x0001)
                                .bytes()),
                bad(
                        "fragment past 65,535 bytes",
                        DropReason.IP_FRAGMENT,
                        ipv4().carrying(Transport.raw(17, payload(8)))
                                .flagsAndOffset(0x1fff)
                                .bytes()),
                bad(
                        "fragment over TCP's flags",
                        DropReason.IP_FRAGMENT,
                        ipv4().carrying(Transport.raw(6, payload(32)))
                                .flagsAndOffset(0x0001)
                                .bytes()),
                bad(
                        "IPv6 fragment over TCP's flags",
                        DropReason.IP_FRAGMENT,
                        ipv6().fragment(8, false)
                                .carrying(Transport.raw(6, payload(32)))
                                .bytes()),
                bad(
                        "IPv6 fragment of an odd size",
                        DropReason.IP_FRAGMENT,
                        ipv6().fragment(16, true)
                                .carrying(Transport.raw(17, payload(20)))
                                .bytes()),
                bad(
                        "IPv6 fragment past 65,535 bytes",
                        DropReason.IP_FRAGMENT,
                        ipv6().fragment(65_528, false)
                                .carrying(Transport.raw(17, payload(8)))
                                .bytes()),
                bad(
                        "tiny first fragment of TCP",
                        DropReason.TRANSPORT_TRUNCATED,
                        ipv4().carrying(TCP.cutTo(16)).flagsAndOffset(0x2000).bytes()),
                bad(
                        "tiny first IPv6 fragment of TCP",
                        DropReason.TRANSPORT_TRUNCATED,
                        ipv6().fragment(0, true).carrying(TCP.cutTo(16)).bytes()),
                bad(
                        "routing header of type 0",
                        DropReason.IPV6_EXTENSION,
                        ipv6().extension(Ipv6Packet.ROUTING, 0, 0, 0, 0, 0, 0, 0)
                                .bytes()),
                bad(
                        "extension header beyond the packet",
                        DropReason.IPV6_EXTENSION,
                        ipv6().extension(Ipv6Packet.DESTINATION_OPTIONS, 7, 0, 0, 0, 0, 0, 0)
                                .bytes()),
                bad(
                        "extension header cut",
                        DropReason.IPV6_EXTENSION,
                        ipv6().carrying(Transport.raw(Ipv6Packet.HOP_BY_HOP, payload(7)))
                                .bytes()),
                bad(
                        "hop-by-hop options behind others",
                        DropReason.IPV6_EXTENSION,
                        ipv6().options(Ipv6Packet.DESTINATION_OPTIONS, 0)
                                .options(Ipv6Packet.HOP_BY_HOP, 0)
                                .bytes()),
                bad(
                        "two fragment headers",
                        DropReason.IPV6_EXTENSION,
                        ipv6().fragment(0, false).fragment(0, false).bytes()),
                bad("nine extension headers", DropReason.IPV6_EXTENSION, withExtensions(9)),
                bad(
                        "TCP header of 16 bytes",
                        DropReason.TRANSPORT_TRUNCATED,
                        ipv4().carrying(TCP.with(12, 0x40)).bytes()),
                bad(
                        "TCP header beyond the packet",
                        DropReason.TRANSPORT_TRUNCATED,
                        ipv4().carrying(Transport.tcp(1, 2, 0, NOTHING, NOTHING).with(12, 0x60))
                                .bytes()),
                bad(
                        "UDP length 7",
                        DropReason.TRANSPORT_TRUNCATED,
                        ipv4().carrying(UDP.with(5, 7)).bytes()),
                bad(
                        "UDP length beyond the packet",
                        DropReason.TRANSPORT_TRUNCATED,
                        ipv6().carrying(Transport.raw(17, udpPastEnd)).bytes()),
                bad(
                        "neighbour solicitation where none may be",
                        DropReason.ND_UNANSWERED,
                        ipv6().carrying(Frames.solicitation("fd00::3", NOTHING)).bytes()),
                bad(
                        "router advertisement",
                        DropReason.ND_UNANSWERED,
                        ipv6().carrying(Transport.icmpv6(134, 0, 0, payload(16)))
                                .bytes()),
                bad(
                        "redirect",
                        DropReason.ND_UNANSWERED,
                        ipv6().carrying(Transport.icmpv6(137, 0, 0, payload(32)))
                                .bytes()));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("badPackets")
    void dropsABadPacketForItsReason(String what, DropReason reason, byte[] packet) {
        assertThat(OnePacket.check(packet)).as(what).isEqualTo(reason);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6, 17, 58})
    void dropsATransportHeaderTruncatedAtAnyLength(int protocol) {
        int header = protocol == 6 ? 20 : 8;
        byte[] whole = protocol == 6
                ? Transport.tcp(1, 2, 0, NOTHING, NOTHING).bytes()
                : protocol == 17
                        ? Transport.udp(1, 2, NOTHING).bytes()
                        : Transport.icmp(8, 0, 0, NOTHING).bytes();
        for (int length = 0; length <= header; length++) {
            Transport cut = Transport.raw(protocol, Arrays.copyOf(whole, length));
            DropReason expected = length < header ? DropReason.TRANSPORT_TRUNCATED : null;
            assertThat(OnePacket.check(ipv4().carrying(cut).bytes())).isEqualTo(expected);
            assertThat(OnePacket.check(ipv6().carrying(cut).bytes())).isEqualTo(expected);
        }
    }
}
