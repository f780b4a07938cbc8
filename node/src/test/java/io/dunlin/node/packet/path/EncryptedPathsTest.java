package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.Associations.sealed;
import static io.dunlin.node.packet.path.TwoNodes.EAST_TO_WEST;
import static io.dunlin.node.packet.path.TwoNodes.ENCRYPTED_MTU;
import static io.dunlin.node.packet.path.TwoNodes.OTHER;
import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.node.packet.path.TwoNodes.WEST_TO_EAST;
import static io.dunlin.node.packet.path.TwoNodes.datagram;
import static io.dunlin.node.packet.path.TwoNodes.ipv4;
import static io.dunlin.testkit.Frames.macOf;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.ipsec.internal.SecurityAssociations.Inbound;
import io.dunlin.ipsec.internal.SecurityAssociations.Outbound;
import io.dunlin.node.FlowFilter;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.SimulatedUnderlay;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests delivery between {@link TwoNodes} on an encrypted network, and that no plaintext is sent. */
class EncryptedPathsTest {
    private final TwoNodes nodes = TwoNodes.encrypted();
    private final SimulatedUnderlay.Host westHost = nodes.westHost;
    private final SimulatedUnderlay.Host eastHost = nodes.eastHost;
    private final PathFixture west = nodes.west;
    private final PathFixture east = nodes.east;

    @AfterEach
    void close() {
        nodes.close();
    }

    private static byte[] packet(int bytes) {
        return ipv4().carrying(Transport.udp(1000, 2000, payload(bytes))).bytes();
    }

    // ---- delivery

    @Test
    void packetsArriveByteIdentical() {
        List<byte[]> packets = List.of(
                packet(0),
                packet(1),
                packet(2),
                packet(3),
                packet(ENCRYPTED_MTU - 28),
                Ipv6Packet.of("fd00::2", "fd00::3")
                        .carrying(Transport.udp(1, 2, payload(500)))
                        .bytes());
        packets.forEach(each -> west.send("web", VNI, each));
        east.receive();
        assertThat(east.arrived("db")).usingElementComparator(Arrays::compare).isEqualTo(packets);
        assertThat(west.counters.drops()).isEmpty();
        assertThat(east.counters.drops()).isEmpty();
        assertThat(west.count(Counter.ESP_SEALED)).isEqualTo(packets.size());
        assertThat(east.count(Counter.ESP_OPENED)).isEqualTo(packets.size());
    }

    @Test
    void theOtherNetworkStaysUnencrypted() {
        west.send("red", OTHER, packet(100));
        east.receive();
        assertThat(east.arrived("blue")).hasSize(1);
        assertThat(west.count(Counter.ESP_SEALED)).isZero();
    }

    @Test
    void aPacketOfTheMtuFillsTheUnderlayAndNoByteMore() {
        west.send("web", VNI, packet(ENCRYPTED_MTU - 28));
        assertThat(eastHost.take()).hasSize(1500 - 28);
        west.send("web", VNI, packet(ENCRYPTED_MTU - 27));
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.TOO_BIG, 1L));
        assertThat(eastHost.waiting()).isZero();
        assertThat(west.arrived("web")).as("the answer").hasSize(1);
    }

    @Test
    void packetsBeginWithTheSpiAndCountUp() {
        west.send("web", VNI, packet(10));
        west.send("web", VNI, packet(10));
        for (int number = 1; number <= 2; number++) {
            byte[] datagram = eastHost.take();
            assertThat(HexFormat.of().formatHex(datagram)).startsWith("80000011" + "0000000" + number);
        }
    }

    // ---- no plaintext is sent

    /** Covers forwarded packets and the node's own replies: ARP, neighbor advertisements and ICMP "too big". */
    @Test
    void allOutgoingPacketsAreEncrypted() {
        byte[] pattern = Frames.bytes(0x50, 0x4c, 0x41, 0x49, 0x4e);
        west.send(
                "web",
                VNI,
                Ipv4Packet.of("10.0.0.2", "10.0.0.3")
                        .carrying(Transport.udp(1, 2, pattern))
                        .bytes());
        var sa = Associations.outbound(EAST_TO_WEST);
        byte[] arp = Frames.arp(1, macOf("10.0.0.3"), "10.0.0.3", 0, "10.0.0.2");
        byte[] solicitation = Ipv6Packet.of("fd00::3", "fd00::2")
                .hopLimit(255)
                .carrying(Frames.solicitation("fd00::2", Frames.bytes(1, 1, 2, 0x42, 0, 0, 0, 3)))
                .bytes();
        byte[] large4 = Ipv4Packet.of("10.0.0.3", "10.0.0.2")
                .carrying(Transport.udp(1, 2, payload(ENCRYPTED_MTU)))
                .bytes();
        byte[] large6 = Ipv6Packet.of("fd00::3", "fd00::2")
                .carrying(Transport.udp(1, 2, payload(ENCRYPTED_MTU)))
                .bytes();
        for (byte[] frame : List.of(
                Frames.ethernet(Frames.BROADCAST, macOf("10.0.0.3"), Frames.ARP, arp),
                Frames.ethernet(macOf("fd00::2"), macOf("fd00::3"), solicitation),
                Frames.ethernet(macOf("10.0.0.2"), macOf("10.0.0.3"), large4),
                Frames.ethernet(macOf("fd00::2"), macOf("fd00::3"), large6))) {
            nodes.westReceives(sealed(sa, Frames.vxlan(VNI, frame)));
        }
        assertThat(west.count(Counter.NEIGHBOUR_ANSWERED)).isEqualTo(2);
        assertThat(west.count(Counter.TOO_BIG_ANSWERED)).isEqualTo(2);
        List<byte[]> left = PathFixture.takeAll(eastHost);
        assertThat(left).hasSize(5);
        for (byte[] datagram : left) {
            String hex = HexFormat.of().formatHex(datagram);
            assertThat(hex).startsWith("80000011").doesNotContain("0800000000000700", "504c41494e");
            eastHost.deliver(westHost.address(), datagram);
        }
        east.receive();
        assertThat(east.count(Counter.ESP_OPENED)).as("all of them are right").isEqualTo(5);
        assertThat(east.arrived("db")).as("the packet, and what was too big").hasSize(3);
    }

    @Test
    void withoutASecurityAssociationNothingLeaves() {
        west.esp.adopt(SecurityAssociations.NONE, Associations.jdk());
        west.send("web", VNI, packet(10));
        assertThat(west.counters.drops()).as("it waits for one").isEmpty();
        assertThat(west.count(Counter.ESP_HELD_BACK)).isOne();
        west.now += HeldPackets.MAX_AGE_NANOS;
        west.outbound.sendHeld(west.now);
        nodes.assertWestDropped(DropReason.NO_SECURITY_ASSOCIATION);
        assertThat(west.count(Counter.UNDERLAY_SENT_PACKETS)).isZero();
    }

    @Test
    void heldPacketsAreEncryptedAndSentInOrderOnceAnAssociationExists() {
        west.esp.adopt(SecurityAssociations.NONE, Associations.jdk());
        List<byte[]> packets = List.of(packet(1), packet(ENCRYPTED_MTU - 28), packet(300), packet(0));
        packets.forEach(each -> west.send("web", VNI, each));
        assertThat(eastHost.waiting()).isZero();
        west.esp.adopt(Associations.with("192.0.2.2", WEST_TO_EAST, EAST_TO_WEST), Associations.jdk());
        west.outbound.sendHeld(HeldPackets.MAX_AGE_NANOS - 1);
        west.send("web", VNI, packet(7));
        east.receive();
        assertThat(east.arrived("db"))
                .usingElementComparator(Arrays::compare)
                .startsWith(packets.toArray(byte[][]::new))
                .hasSize(packets.size() + 1);
        assertThat(west.counters.drops()).isEmpty();
        assertThat(west.count(Counter.UNDERLAY_SENT_PACKETS)).isEqualTo(packets.size() + 1);
        assertThat(west.count(Counter.ESP_SEALED)).isEqualTo(packets.size() + 1);
    }

    @Test
    void packetsBeyondThePerPeerLimitAreDroppedImmediately() {
        west.esp.adopt(SecurityAssociations.NONE, Associations.jdk());
        for (int i = 0; i < HeldPackets.MAX_PACKETS_PER_PEER / 8 * 7 + 3; i++) {
            west.send("web", VNI, packet(10));
        }
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.NO_SECURITY_ASSOCIATION, 3L));
        assertThat(eastHost.waiting()).isZero();
    }

    /** A neighbor reply is sent from the inbound path, but is held like any other packet. */
    @Test
    void answersWaitAsWell() {
        var receiveOnly = new SecurityAssociations(
                List.of(), List.of(new Inbound(IpAddress.parse("192.0.2.2"), Associations.inbound(EAST_TO_WEST))));
        west.esp.adopt(receiveOnly, Associations.jdk());
        byte[] arp = Frames.arp(1, macOf("10.0.0.3"), "10.0.0.3", 0, "10.0.0.2");
        nodes.westReceives(sealed(
                Associations.outbound(EAST_TO_WEST),
                Frames.vxlan(VNI, Frames.ethernet(Frames.BROADCAST, macOf("10.0.0.3"), Frames.ARP, arp))));
        assertThat(eastHost.waiting()).isZero();
        west.esp.adopt(Associations.with("192.0.2.2", WEST_TO_EAST, EAST_TO_WEST), Associations.jdk());
        west.outbound.sendHeld(west.now);
        assertThat(eastHost.waiting()).isOne();
        east.receive();
        assertThat(east.count(Counter.ESP_OPENED)).isOne();
    }

    @Test
    void aTraceShowsThatAPacketIsHeld() throws IOException {
        west.esp.adopt(SecurityAssociations.NONE, Associations.jdk());
        var lines = new ArrayList<String>();
        west.device("web").write(ByteBuffer.wrap(packet(10)));
        west.outbound.run(
                west.device("web"),
                VNI,
                west.table,
                new PacketTrace(
                        new PacketTrace.Lines(1, FlowFilter.ALL, lines::add, new StandIns()),
                        west.outboundBatch.capacity()),
                0);
        assertThat(lines.getFirst()).endsWith("held back: no security association yet");
    }

    @Test
    void anAssociationWithAnotherVtepIsOfNoUse() {
        west.esp.adopt(Associations.with("192.0.2.9", WEST_TO_EAST, EAST_TO_WEST), Associations.jdk());
        west.send("web", VNI, packet(10));
        west.outbound.sendHeld(HeldPackets.MAX_AGE_NANOS);
        nodes.assertWestDropped(DropReason.NO_SECURITY_ASSOCIATION);
    }

    @Test
    void anAssociationThatIsUsedUpSendsNothingMore() {
        var vtep = IpAddress.parse("192.0.2.2");
        var two = new Outbound(vtep, 0, Associations.outbound(WEST_TO_EAST, 2));
        west.esp.adopt(new SecurityAssociations(List.of(two), List.of()), Associations.jdk());
        for (int i = 0; i < 5; i++) {
            west.send("web", VNI, packet(10));
        }
        assertThat(PathFixture.takeAll(eastHost)).hasSize(2);
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.SECURITY_ASSOCIATION_USED_UP, 3L));
    }

    // ---- rekeying

    @Test
    void anOldKeyDecryptsUntilItIsRemoved() {
        var old = Associations.outbound(EAST_TO_WEST);
        var next = Associations.outbound(0x8000_0033);
        var vtep = eastHost.address();
        var oldIn = new Inbound(vtep, Associations.inbound(EAST_TO_WEST));
        var nextIn = new Inbound(vtep, Associations.inbound(0x8000_0033));
        west.esp.adopt(new SecurityAssociations(List.of(), List.of(oldIn)), Associations.jdk());
        nodes.westReceives(sealed(old, datagram(VNI)));
        west.esp.adopt(new SecurityAssociations(List.of(), List.of(oldIn, nextIn)), Associations.jdk());
        nodes.westReceives(sealed(old, datagram(VNI)));
        nodes.westReceives(sealed(next, datagram(VNI)));
        assertThat(west.arrived("web")).hasSize(3);
        west.esp.adopt(new SecurityAssociations(List.of(), List.of(nextIn)), Associations.jdk());
        nodes.westReceives(sealed(next, datagram(VNI)));
        assertThat(west.arrived("web")).hasSize(1);
        nodes.westReceives(sealed(old, datagram(VNI)));
        nodes.assertWestDropped(DropReason.ESP_UNKNOWN_SPI);
    }

    /** The sequence numbers continue, so no nonce is reused and the receiver's replay window stays valid. */
    @Test
    void aRetainedAssociationKeepsItsSequenceNumber() {
        var vtep = eastHost.address();
        var stays = new Outbound(vtep, 0, Associations.outbound(WEST_TO_EAST));
        for (int number = 1; number <= 3; number++) {
            west.esp.adopt(new SecurityAssociations(List.of(stays), List.of()), Associations.jdk());
            west.send("web", VNI, packet(10));
            assertThat(HexFormat.of().formatHex(eastHost.take())).startsWith("80000011" + "0000000" + number);
        }
    }
}
