package io.dunlin.vxlan;

import static io.dunlin.testkit.Frames.payload;

import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;

/** Valid UDP packets between two hosts, for tests to modify. */
final class IpPackets {
    static final byte[] NOTHING = {};
    static final Transport UDP = Transport.udp(1000, 2000, payload(40));
    static final Transport TCP = Transport.tcp(1000, 80, Transport.ACK, NOTHING, payload(40));

    private IpPackets() {}

    static Ipv4Packet ipv4() {
        return Ipv4Packet.of("10.0.0.2", "10.0.0.3").carrying(UDP);
    }

    static Ipv4Packet ipv4(String source, String destination) {
        return Ipv4Packet.of(source, destination).carrying(UDP);
    }

    static Ipv6Packet ipv6() {
        return Ipv6Packet.of("fd00::2", "fd00::3").carrying(UDP);
    }

    static Ipv6Packet ipv6(String source, String destination) {
        return Ipv6Packet.of(source, destination).carrying(UDP);
    }

    static byte[] withExtensions(int count) {
        Ipv6Packet packet = ipv6();
        for (int i = 0; i < count; i++) {
            packet.options(Ipv6Packet.DESTINATION_OPTIONS, 0);
        }
        return packet.bytes();
    }
}
