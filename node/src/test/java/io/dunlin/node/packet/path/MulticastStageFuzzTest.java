package io.dunlin.node.packet.path;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.node.state.multicast.GroupAddress;
import io.dunlin.node.state.multicast.GroupMember;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Feeds the multicast stage arbitrary IGMP and ICMPv6 messages with valid checksums, and arbitrary packets to a group.
 * Nothing may throw, no IGMP message is forwarded, and an endpoint joins only groups that can have members.
 */
class MulticastStageFuzzTest {
    private static final int VNI = TwoNodes.VNI;
    private static final TwoNodes NODES = TwoNodes.inTheClear();
    private static final MulticastFixture GROUPS =
            new MulticastFixture(NODES.west, VNI).sendTo(NODES.eastHost.address());
    private static final GroupMember WEB = GROUPS.attach("web", "10.0.0.2", "fd00::2");

    static {
        GROUPS.attach("app", "10.0.0.4");
        NODES.west.mtus.replace(Map.of(NODES.eastHost.address(), 700));
    }

    @FuzzTest
    void anyMessageIsHandled(byte[] input) {
        byte[] message = Arrays.copyOf(input, Math.clamp(input.length, 4, 1400));
        message[2] = 0;
        message[3] = 0;
        PathFixture west = NODES.west;
        west.now += 10_000_000_000L;

        west.send(
                "web",
                VNI,
                Ipv4Packet.of("10.0.0.2", "224.0.0.22")
                        .carrying(new Transport(2, message, 2, false))
                        .bytes());
        assertThat(NODES.eastHost.waiting() + west.arrived("app").size()).isZero();
        west.send(
                "web",
                VNI,
                Ipv6Packet.of("fe80::2", "ff02::16")
                        .carrying(new Transport(58, message, 2, true))
                        .bytes());
        byte[] packet = Arrays.copyOf(input, Math.clamp(input.length, 40, 2000));
        Repair.addresses(packet, "10.0.0.2", "224.0.0.1", "fe80::2", "ff02::1");
        west.send("web", VNI, packet);
        Repair.addresses(packet, "10.0.0.3", "224.0.0.1", "fd00::3", "ff02::1");
        NODES.westReceives(Frames.vxlan(VNI, Frames.ethernet(Frames.BROADCAST, Frames.macOf("10.0.0.3"), packet)));

        assertThat(PathFixture.takeAll(NODES.eastHost)).allMatch(datagram -> datagram.length <= 700 - 28);
        assertThat(west.arrived("red")).isEmpty();
        var _ = west.arrivedAnywhere();
        for (IpAddress group : GROUPS.directory.groupsOf(WEB)) {
            assertThat(GroupAddress.isTracked(group)).isTrue();
        }
    }

    /** Without a corpus, random inputs rarely get past the first byte, so this starts from valid ones. */
    @Test
    void mutationsOfValidMessagesAreHandled() {
        Transport large = Transport.udp(1, 2, Frames.payload(1300));
        byte[][] seeds = {
            Frames.bytes(0x22, 0, 0, 0, 0, 0, 0, 2, 4, 0, 0, 0, 239, 1, 2, 3, 5, 0, 0, 1, 232, 1, 1, 1, 10, 0, 0, 3),
            Frames.concat(Frames.bytes(143, 0, 0, 0, 0, 0, 0, 1, 4, 0, 0, 0), Repair.bytes("ff05::1")),
            Ipv4Packet.of("10.0.0.2", "224.0.0.1").carrying(large).bytes(),
            Ipv6Packet.of("fd00::2", "ff02::1")
                    .carrying(large)
                    .fragment(0, true)
                    .bytes()
        };
        var random = new Random(1);
        for (int round = 0; round < 4000; round++) {
            byte[] seed = seeds[round % seeds.length];
            byte[] input = Arrays.copyOf(seed, random.nextBoolean() ? seed.length : 1 + random.nextInt(seed.length));
            for (int changes = random.nextInt(3); changes > 0; changes--) {
                input[random.nextInt(Math.min(input.length, 56))] = (byte) random.nextInt(256);
            }
            anyMessageIsHandled(input);
        }
        assertThat(GROUPS.directory.groupsOf(WEB)).contains(IpAddress.parse("239.1.2.3"), IpAddress.parse("ff05::1"));
    }
}
