package io.dunlin.vxlan;

import static io.dunlin.testkit.Frames.payload;
import static io.dunlin.vxlan.IpPackets.NOTHING;
import static io.dunlin.vxlan.IpPackets.TCP;
import static io.dunlin.vxlan.IpPackets.UDP;
import static io.dunlin.vxlan.IpPackets.ipv4;
import static io.dunlin.vxlan.IpPackets.ipv6;
import static io.dunlin.vxlan.IpPackets.withExtensions;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.internal.FlowHash;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which packets {@link IpCheck} accepts, and the length, transport header and flow hash that it derives. */
class LegalPacketsTest {
    private static Arguments good(String what, byte[] packet) {
        return Arguments.of(what, packet);
    }

    static Stream<Arguments> legalPackets() {
        return Stream.of(
                good("UDP over IPv4", ipv4().bytes()),
                good("UDP over IPv6", ipv6().bytes()),
                good("TCP over IPv6", ipv6().carrying(TCP).bytes()),
                good("TTL 1", ipv4().ttl(1).bytes()),
                good(
                        "an unknown protocol without content",
                        ipv4().carrying(Transport.raw(253, NOTHING)).bytes()),
                good(
                        "no next header",
                        ipv6().carrying(Transport.raw(Ipv6Packet.NO_NEXT_HEADER, NOTHING))
                                .bytes()),
                good("router alert", ipv4().options(148, 4, 0, 0).bytes()),
                good(
                        "record route and timestamp",
                        ipv4().options(7, 7, 4, 0, 0, 0, 0, 68, 8, 5, 0, 0, 0, 0, 0)
                                .bytes()),
                good(
                        "garbage behind the end of options",
                        ipv4().options(1, 0, 137, 200).bytes()),
                good("forty bytes of no-operation", ipv4().options(new int[40]).bytes()),
                good(
                        "from the last unicast address",
                        ipv4("223.255.255.254", "1.0.0.1").bytes()),
                good(
                        "UDP length shorter than the packet (RFC 9868)",
                        ipv4().carrying(UDP.with(5, 30)).bytes()),
                good("UDP without a checksum", ipv4().carrying(UDP.unchecked()).bytes()),
                good(
                        "reserved flag set (RFC 3514)",
                        ipv4().flagsAndOffset(0x8000).bytes()),
                good(
                        "first fragment of UDP, whose length tells of the whole",
                        ipv4().carrying(Transport.raw(17, UDP.with(4, 9).bytes()))
                                .flagsAndOffset(0x2000)
                                .bytes()),
                good(
                        "middle fragment of TCP",
                        ipv4().carrying(Transport.raw(6, payload(8)))
                                .flagsAndOffset(0x2002)
                                .bytes()),
                good(
                        "last fragment of an odd size",
                        ipv4().carrying(Transport.raw(6, payload(7)))
                                .flagsAndOffset(0x0100)
                                .bytes()),
                good(
                        "last fragment that ends at 65,535 bytes",
                        ipv4().carrying(Transport.raw(17, payload(3)))
                                .flagsAndOffset((65_535 - 20 - 3) / 8)
                                .bytes()),
                good(
                        "IPv6 fragment whose payload ends at 65,535 bytes",
                        ipv6().fragment(65_528, false)
                                .carrying(Transport.raw(17, payload(7)))
                                .bytes()),
                good("atomic fragment (RFC 6946)", ipv6().fragment(0, false).bytes()),
                good("eight extension headers", withExtensions(8)),
                good(
                        "all extension headers in RFC 8200's order",
                        ipv6().options(Ipv6Packet.HOP_BY_HOP, 0)
                                .options(Ipv6Packet.DESTINATION_OPTIONS, 1)
                                .extension(
                                        Ipv6Packet.ROUTING,
                                        2,
                                        2,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0)
                                .fragment(0, false)
                                .options(Ipv6Packet.DESTINATION_OPTIONS, 0)
                                .bytes()),
                good("link-local addresses", ipv6("fe80::1", "fe80::2").bytes()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("legalPackets")
    void passesALegalPacketUnchanged(String what, byte[] packet) {
        try (var one = OnePacket.checked(packet)) {
            assertThat(one.bytes()).as(what).isEqualTo(packet);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("legalPackets")
    void dropsALegalPacketTruncatedAtAnyLength(String what, byte[] packet) {
        for (int length = 0; length < packet.length; length++) {
            DropReason expected = length < (packet[0] >>> 4 == 4 ? 20 : 40) ? DropReason.IP_TRUNCATED : null;
            DropReason reason = OnePacket.check(Arrays.copyOf(packet, length));
            assertThat(reason)
                    .as("%s, %d of %d bytes", what, length, packet.length)
                    .isNotNull();
            if (expected != null) {
                assertThat(reason).isEqualTo(expected);
            } else {
                assertThat(reason).isIn(DropReason.IP_LENGTH, DropReason.IPV4_HEADER_LENGTH);
            }
        }
    }

    @Test
    void findsTheTransportHeaderAfterOptionsAndExtensions() {
        try (var one =
                OnePacket.checked(ipv4().options(1, 1, 1, 0).carrying(TCP).bytes())) {
            assertThat(one.batch.transport(0) - one.batch.start(0)).isEqualTo(24);
            assertThat(one.batch.protocol(0)).isEqualTo(6);
        }
        byte[] extended = ipv6().options(Ipv6Packet.HOP_BY_HOP, 1)
                .options(Ipv6Packet.DESTINATION_OPTIONS, 0)
                .carrying(TCP)
                .bytes();
        try (var one = OnePacket.checked(extended)) {
            assertThat(one.batch.transport(0) - one.batch.start(0)).isEqualTo(40 + 16 + 8);
            assertThat(one.batch.protocol(0)).isEqualTo(6);
        }
        byte[] later = ipv4().carrying(Transport.raw(6, payload(64)))
                .flagsAndOffset(0x0010)
                .bytes();
        try (var one = OnePacket.checked(later)) {
            assertThat(one.batch.transport(0)).isEqualTo(PacketBatch.NO_TRANSPORT);
        }
    }

    @Test
    void stripsEthernetPadding() {
        for (byte[] packet : new byte[][] {ipv4().bytes(), ipv6().bytes()}) {
            try (var one = OnePacket.checked(Arrays.copyOf(packet, packet.length + 18))) {
                assertThat(one.bytes()).isEqualTo(packet);
            }
        }
    }

    private static int flow(byte[] packet) {
        try (var one = OnePacket.checked(packet)) {
            return one.batch.flow(0);
        }
    }

    @Test
    void givesAllFragmentsOfOnePacketOneFlow() {
        int first = flow(ipv4().carrying(Transport.udp(1, 2, payload(24)))
                .flagsAndOffset(0x2000)
                .bytes());
        int middle = flow(ipv4().carrying(Transport.raw(17, payload(64)))
                .flagsAndOffset(0x2004)
                .bytes());
        int last = flow(ipv4().carrying(Transport.raw(17, payload(5)))
                .flagsAndOffset(0x000c)
                .bytes());
        assertThat(middle).isEqualTo(first);
        assertThat(last).isEqualTo(first);
    }

    @Test
    void givesAllFragmentsOfOneIpv6PacketOneFlowAlsoWithOptionsInTheFirst() {
        int first = flow(ipv6().fragment(0, true)
                .options(Ipv6Packet.DESTINATION_OPTIONS, 0)
                .carrying(Transport.udp(1, 2, payload(24)))
                .bytes());
        int last = flow(ipv6().fragment(40, false)
                .carrying(Transport.raw(Ipv6Packet.DESTINATION_OPTIONS, payload(30)))
                .bytes());
        assertThat(last).isEqualTo(first);
    }

    @Test
    void distinguishesFlows() {
        var flows = Stream.of(
                        ipv4().bytes(),
                        ipv4("10.0.0.3", "10.0.0.2").bytes(),
                        ipv4("10.0.0.2", "10.0.0.4").bytes(),
                        ipv4().carrying(Transport.udp(1001, 2000, NOTHING)).bytes(),
                        ipv4().carrying(Transport.udp(1000, 2001, NOTHING)).bytes(),
                        ipv4().carrying(Transport.tcp(1000, 2000, 0, NOTHING, NOTHING))
                                .bytes(),
                        ipv4().carrying(Transport.icmp(8, 0, 0, NOTHING)).bytes(),
                        ipv6().bytes(),
                        ipv6("fd00::3", "fd00::2").bytes(),
                        ipv6().carrying(Transport.udp(1001, 2000, NOTHING)).bytes())
                .map(LegalPacketsTest::flow)
                .toList();
        assertThat(flows).doesNotHaveDuplicates();
        assertThat(flow(ipv4().carrying(Transport.udp(1000, 2000, payload(9)))
                        .ttl(3)
                        .bytes()))
                .as("content and TTL are not of the flow")
                .isEqualTo(flow(ipv4().bytes()));
    }

    @Test
    void givesBothDirectionsOneFlow() {
        Transport there = Transport.udp(50_000, 53, NOTHING);
        Transport back = Transport.udp(53, 50_000, NOTHING);
        assertThat(flow(ipv4("10.0.0.2", "10.0.0.3").carrying(there).bytes()))
                .isEqualTo(flow(ipv4("10.0.0.3", "10.0.0.2").carrying(back).bytes()))
                .as("the same ports at each other's addresses")
                .isNotEqualTo(flow(ipv4("10.0.0.2", "10.0.0.3").carrying(back).bytes()));
        assertThat(flow(ipv6("fd00::2", "fd00::3").carrying(there).bytes()))
                .isEqualTo(flow(ipv6("fd00::3", "fd00::2").carrying(back).bytes()))
                .isNotEqualTo(flow(ipv6("fd00::2", "fd00::3").carrying(back).bytes()));
    }

    @Test
    void aRehashedPacketKeepsItsFlowEvenAsAFragment() {
        Transport udp = Transport.udp(1, 2, payload(24));
        for (byte[] packet : new byte[][] {
            ipv4().bytes(),
            ipv6().bytes(),
            ipv4().carrying(Transport.icmp(8, 0, 0, NOTHING)).bytes(),
            ipv4().carrying(udp).flagsAndOffset(0x2000).bytes(),
            ipv4().carrying(Transport.raw(17, payload(5)))
                    .flagsAndOffset(0x000c)
                    .bytes(),
            ipv6().fragment(0, true).carrying(udp).bytes()
        }) {
            try (var one = OnePacket.checked(packet)) {
                FlowHash.renew(one.batch, 0);
                assertThat(one.batch.flow(0)).isEqualTo(flow(packet));
            }
        }
    }

    @Test
    void spreadsFlowsOverFourSourcePorts() {
        var counts = new int[4];
        for (int port = 1; port <= 4000; port++) {
            int flow = flow(ipv4().carrying(Transport.udp(port, 80, NOTHING)).bytes());
            counts[(flow ^ flow >>> 16) & 3]++;
        }
        for (int count : counts) {
            assertThat(count).isBetween(800, 1200);
        }
    }
}
