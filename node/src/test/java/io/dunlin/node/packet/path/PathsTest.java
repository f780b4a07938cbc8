package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.TwoNodes.OTHER;
import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.node.packet.path.TwoNodes.back;
import static io.dunlin.node.packet.path.TwoNodes.datagram;
import static io.dunlin.node.packet.path.TwoNodes.ipv4;
import static io.dunlin.node.packet.path.TwoNodes.ipv6;
import static io.dunlin.testkit.Frames.macOf;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Checksum;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.SimulatedUnderlay;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the packets that {@link OutboundPath} and {@link InboundPath} forward, and the replies that they generate. */
class PathsTest {
    private static final byte[] NOTHING = {};

    private final TwoNodes nodes = TwoNodes.inTheClear();
    private final SimulatedUnderlay.Host westHost = nodes.westHost;
    private final SimulatedUnderlay.Host eastHost = nodes.eastHost;
    private final PathFixture west = nodes.west;
    private final PathFixture east = nodes.east;

    @AfterEach
    void close() {
        nodes.close();
    }

    // ---- forwarding

    @Test
    void packetsArriveByteIdentical() {
        List<byte[]> packets = List.of(
                ipv4().bytes(),
                ipv6().bytes(),
                ipv4().options(148, 4, 0, 0).ttl(1).bytes(),
                ipv4().carrying(Transport.tcp(1, 2, Transport.SYN, Frames.bytes(2, 4, 5, 100), NOTHING))
                        .bytes(),
                ipv4().carrying(Transport.raw(17, payload(800)))
                        .flagsAndOffset(0x2010)
                        .bytes(),
                ipv6().fragment(0, true)
                        .carrying(Transport.raw(
                                17, Transport.udp(1, 2, payload(800)).bytes()))
                        .bytes(),
                ipv4().carrying(Transport.udp(1, 2, payload(1450 - 28))).bytes(),
                ipv6().carrying(Transport.udp(1, 2, payload(1450 - 48))).bytes(),
                ipv4().carrying(Transport.raw(132, payload(33))).bytes());
        packets.forEach(packet -> west.send("web", VNI, packet));
        east.receive();
        assertThat(east.arrived("db")).usingElementComparator(Arrays::compare).isEqualTo(packets);
        assertThat(west.counters.drops()).isEmpty();
        assertThat(east.counters.drops()).isEmpty();
        long bytes = packets.stream().mapToLong(packet -> packet.length).sum();
        assertThat(west.count(Counter.DEVICE_RECEIVED_PACKETS)).isEqualTo(packets.size());
        assertThat(west.count(Counter.DEVICE_RECEIVED_BYTES)).isEqualTo(bytes);
        assertThat(west.count(Counter.UNDERLAY_SENT_PACKETS)).isEqualTo(packets.size());
        assertThat(west.count(Counter.UNDERLAY_SENT_BYTES)).isEqualTo(bytes + 22L * packets.size());
        assertThat(east.count(Counter.UNDERLAY_RECEIVED_PACKETS)).isEqualTo(packets.size());
        assertThat(east.count(Counter.UNDERLAY_RECEIVED_BYTES)).isEqualTo(bytes + 22L * packets.size());
        assertThat(east.count(Counter.DEVICE_SENT_PACKETS)).isEqualTo(packets.size());
        assertThat(east.count(Counter.DEVICE_SENT_BYTES)).isEqualTo(bytes);
    }

    @Test
    void framesOnTheUnderlayAreThoseOfRfc7348() {
        west.send("web", VNI, ipv4().bytes());
        byte[] frame = Frames.ethernet(macOf("10.0.0.3"), macOf("10.0.0.2"), ipv4().bytes());
        assertThat(eastHost.take()).isEqualTo(Frames.vxlan(VNI, frame));
    }

    @Test
    void endpointsOfOneNodeReachEachOtherWithoutTheUnderlay() {
        byte[] packet = Ipv4Packet.of("10.0.0.2", "10.0.0.4")
                .carrying(Transport.udp(1, 2, payload(9)))
                .bytes();
        west.send("web", VNI, packet);
        assertThat(west.arrived("app")).hasSize(1).first().isEqualTo(packet);
        assertThat(west.count(Counter.UNDERLAY_SENT_PACKETS)).isZero();
    }

    @Test
    void sameAddressesInTwoNetworksNeverMeet() {
        byte[] inRed = ipv4().carrying(Transport.udp(1, 2, payload(11))).bytes();
        byte[] inWeb = ipv4().carrying(Transport.udp(1, 2, payload(12))).bytes();
        west.send("red", OTHER, inRed);
        west.send("web", VNI, inWeb);
        east.receive();
        assertThat(east.arrived("blue")).hasSize(1).first().isEqualTo(inRed);
        assertThat(east.arrived("db")).hasSize(1).first().isEqualTo(inWeb);
    }

    @Test
    void aBatchForManyDestinationsReachesEachInOrder() {
        var toDb = new ArrayList<byte[]>();
        var toApp = new ArrayList<byte[]>();
        for (int i = 0; i < 60; i++) {
            String destination = i % 3 == 0 ? "10.0.0.4" : i % 3 == 1 ? "10.0.0.3" : "10.0.0.99";
            byte[] packet = Ipv4Packet.of("10.0.0.2", destination)
                    .carrying(Transport.udp(1, i, payload(i)))
                    .bytes();
            west.device("web").write(java.nio.ByteBuffer.wrap(packet));
            if (i % 3 == 0) {
                toApp.add(packet);
            } else if (i % 3 == 1) {
                toDb.add(packet);
            }
        }
        west.runOutbound("web", VNI);
        east.receive();
        assertThat(west.arrived("app")).usingElementComparator(Arrays::compare).isEqualTo(toApp);
        assertThat(east.arrived("db")).usingElementComparator(Arrays::compare).isEqualTo(toDb);
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.UNKNOWN_DESTINATION, 20L));
    }

    // ---- replies from the node

    @Test
    void gatewayAnswersAnEchoOnlyToItsSender() {
        west.send(
                "web",
                VNI,
                Ipv4Packet.of("10.0.0.2", "10.0.0.1")
                        .carrying(Transport.icmp(8, 0, 5, payload(56)))
                        .bytes());
        west.send(
                "web",
                VNI,
                Ipv6Packet.of("fd00::2", "fd00::1")
                        .carrying(Transport.icmpv6(128, 0, 5, payload(56)))
                        .bytes());
        List<byte[]> replies = west.arrived("web");
        assertThat(replies).hasSize(2);
        assertThat(replies.get(0))
                .isEqualTo(Ipv4Packet.of("10.0.0.1", "10.0.0.2")
                        .carrying(Transport.icmp(0, 0, 5, payload(56)))
                        .bytes());
        assertThat(replies.get(1))
                .isEqualTo(Ipv6Packet.of("fd00::1", "fd00::2")
                        .carrying(Transport.icmpv6(129, 0, 5, payload(56)))
                        .bytes());
        assertThat(west.count(Counter.ECHO_ANSWERED)).isEqualTo(2);
        assertThat(west.arrivedAnywhere() + eastHost.waiting()).isZero();
    }

    @Test
    void gatewayTakesNoEchoBeyondTheMtu() {
        west.send(
                "web",
                VNI,
                Ipv4Packet.of("10.0.0.2", "10.0.0.1")
                        .carrying(Transport.icmp(8, 0, 5, payload(1450)))
                        .bytes());
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.TOO_BIG, 1L));
        List<byte[]> answers = west.arrived("web");
        assertThat(answers).hasSize(1);
        assertThat(answers.getFirst()).hasSize(576);
    }

    @Test
    void answersArpStraightBack() {
        long asker = 0x0042_0000_0001L;
        byte[] request = Frames.arp(1, asker, "10.0.0.3", 0, "10.0.0.2");
        westHost.deliver(
                eastHost.address(), Frames.vxlan(VNI, Frames.ethernet(Frames.BROADCAST, asker, Frames.ARP, request)));
        west.receive();
        byte[] reply = Frames.arp(2, macOf("10.0.0.2"), "10.0.0.2", asker, "10.0.0.3");
        assertThat(eastHost.take())
                .isEqualTo(Frames.vxlan(VNI, Frames.ethernet(asker, macOf("10.0.0.2"), Frames.ARP, reply)));
        assertThat(west.count(Counter.NEIGHBOUR_ANSWERED)).isEqualTo(1);
        assertThat(west.counters.drops()).isEmpty();
    }

    @Test
    void clampsTheSegmentSizeOnBothSides() {
        Transport wide = Transport.tcp(1, 2, Transport.SYN, Frames.bytes(2, 4, 0x23, 0x28), NOTHING);
        Transport fitting = Transport.tcp(1, 2, Transport.SYN, Frames.bytes(2, 4, 1410 >> 8, 1410 & 0xff), NOTHING);
        west.send("web", VNI, ipv4().carrying(wide).bytes());
        east.receive();
        assertThat(east.arrived("db"))
                .hasSize(1)
                .first()
                .isEqualTo(ipv4().carrying(fitting).bytes());
        westHost.deliver(eastHost.address(), datagram(VNI, back().carrying(wide).bytes()));
        west.receive();
        assertThat(west.arrived("web"))
                .hasSize(1)
                .first()
                .isEqualTo(back().carrying(fitting).bytes());
        assertThat(west.count(Counter.MSS_CLAMPED)).isEqualTo(2);
    }

    @Test
    void tellsTheSenderOnThisNodeThatItsPacketIsTooBig() {
        west.send(
                "web",
                VNI,
                ipv4().carrying(Transport.udp(1, 2, payload(1451 - 28))).bytes());
        List<byte[]> answers = west.arrived("web");
        assertThat(answers).hasSize(1);
        byte[] answer = answers.getFirst();
        assertThat(Arrays.copyOfRange(answer, 12, 20))
                .as("addresses")
                .isEqualTo(Frames.bytes(10, 0, 0, 1, 10, 0, 0, 2));
        assertThat(answer[20]).isEqualTo((byte) 3);
        assertThat((answer[26] & 0xff) << 8 | answer[27] & 0xff).isEqualTo(1450);
        assertThat(Checksum.isRight(Arrays.copyOf(answer, 20))).isTrue();
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.TOO_BIG, 1L));
        assertThat(west.count(Counter.TOO_BIG_ANSWERED)).isEqualTo(1);
        assertThat(eastHost.waiting()).isZero();
    }

    @Test
    void reportsASmallerPathMtuToTheSender() {
        byte[] packet = ipv4().carrying(Transport.udp(1, 2, payload(1351 - 28))).bytes();
        west.mtus.replace(Map.of(IpAddress.parse("192.0.2.77"), 600, eastHost.address(), 1400));
        west.send("web", VNI, packet);
        byte[] answer = west.arrived("web").getFirst();
        assertThat((answer[26] & 0xff) << 8 | answer[27] & 0xff).isEqualTo(1350);
        west.mtus.replace(Map.of(IpAddress.parse("192.0.2.77"), 600));
        west.send("web", VNI, packet);
        assertThat(eastHost.waiting()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3", "fd00::3"})
    void tellsTheSenderOnAnotherNodeThatItsPacketIsTooBig(String destination) {
        west.network(VNI, 8000); // west has a larger MTU than east
        boolean ipv4 = destination.equals("10.0.0.3");
        Transport large = Transport.udp(1, 2, payload(4000));
        west.send(
                "web",
                VNI,
                ipv4 ? ipv4().carrying(large).bytes() : ipv6().carrying(large).bytes());
        east.receive();
        assertThat(east.arrivedAnywhere()).isZero();
        assertThat(east.counters.drops()).isEqualTo(Map.of(DropReason.TOO_BIG, 1L));
        west.receive();
        assertThat(west.counters.drops()).isEmpty();
        List<byte[]> answers = west.arrived("web");
        assertThat(answers).hasSize(1);
        byte[] answer = answers.getFirst();
        int mtuAt = ipv4 ? 26 : 46;
        assertThat((answer[mtuAt] & 0xff) << 8 | answer[mtuAt + 1] & 0xff).isEqualTo(1450);
        assertThat(answer[ipv4 ? 20 : 40]).isEqualTo((byte) (ipv4 ? 3 : 2));
    }

    @Test
    void boundsTheIcmpErrorsItSends() {
        byte[] large = ipv4().carrying(Transport.udp(1, 2, payload(2000))).bytes();
        for (int i = 0; i < 100; i++) {
            west.send("web", VNI, large);
        }
        assertThat(west.arrived("web")).hasSize(IcmpErrorLimit.BURST);
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.TOO_BIG, 100L));
        west.now += 10_000_000; // 10 ms allow ten more errors
        for (int i = 0; i < 100; i++) {
            west.send("web", VNI, large);
        }
        assertThat(west.arrived("web")).hasSize(10);
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.TOO_BIG, 200L));
    }

    // ---- an unreliable underlay

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 20_26})
    void onABadUnderlayWhatArrivesIsWhatWasSent(long seed) {
        var bad = new SimulatedUnderlay(seed);
        var one = bad.host("192.0.2.1");
        var two = bad.host("192.0.2.2");
        bad.setFaults(new SimulatedUnderlay.Faults(0.2, 0, 0.2, 0.3));
        try (var sender = new PathFixture(one)
                        .network(VNI, 1450)
                        .local(VNI, "web", "10.0.0.2")
                        .remote(VNI, "192.0.2.2", "10.0.0.3");
                var receiver = new PathFixture(two)
                        .network(VNI, 1450)
                        .local(VNI, "db", "10.0.0.3")
                        .remote(VNI, "192.0.2.1", "10.0.0.2")) {
            var sent = new HashSet<java.nio.ByteBuffer>();
            for (int i = 0; i < 500; i++) {
                byte[] packet = ipv4().carrying(Transport.udp(1, i, payload(i))).bytes();
                sent.add(java.nio.ByteBuffer.wrap(packet));
                sender.send("web", VNI, packet);
            }
            receiver.receive();
            List<byte[]> arrived = receiver.arrived("db");
            assertThat(arrived).as("seed %d", seed).hasSizeBetween(300, 650);
            for (byte[] packet : arrived) {
                assertThat(sent).as("seed %d", seed).contains(java.nio.ByteBuffer.wrap(packet));
            }
            assertThat(receiver.counters.drops()).as("seed %d", seed).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 20_26})
    void corruptedDatagramsNeitherBreakThePathNorReachAnotherNetwork(long seed) {
        underlayCorrupts(seed);
    }

    private static void underlayCorrupts(long seed) {
        var bad = new SimulatedUnderlay(seed);
        var one = bad.host("192.0.2.1");
        var two = bad.host("192.0.2.2");
        bad.setFaults(new SimulatedUnderlay.Faults(0, 1, 0, 0));
        try (var sender = new PathFixture(one)
                        .network(VNI, 1450)
                        .local(VNI, "web", "10.0.0.2")
                        .remote(VNI, "192.0.2.2", "10.0.0.3");
                var receiver = new PathFixture(two)
                        .network(VNI, 1450)
                        .network(VNI ^ 1, 1450)
                        .local(VNI, "db", "10.0.0.3")
                        .local(VNI ^ 1, "other", "10.0.0.3")
                        .remote(VNI, "192.0.2.1", "10.0.0.2")) {
            int count = 3000;
            for (int i = 0; i < count; i++) {
                sender.send(
                        "web",
                        VNI,
                        ipv4().carrying(Transport.udp(1, i, payload(i % 50))).bytes());
            }
            receiver.receive();
            long dropped = receiver.counters.drops().values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            assertThat(receiver.arrived("db")).as("seed %d", seed).hasSize((int) (count - dropped));
            assertThat(receiver.arrived("other")).as("seed %d", seed).isEmpty();
            assertThat(dropped).isPositive();
        }
    }
}
