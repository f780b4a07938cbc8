package io.dunlin.node.packet.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.packet.routes.PeerRoute.Kind;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.DropReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the inner MTU on paths that are not direct, in a plain network with an MTU of 1450. */
class IndirectMtuTest {
    /** The largest UDP payload in an IPv4 packet of 1280 bytes. Through a relay, it leaves an inner MTU of 1172. */
    private static final int NARROW = 1252;

    private final FourMembers members = new FourMembers().relayed();
    private final Member west = members.west;
    private final Member relay = members.relay;
    private final Member east = members.east;

    @AfterEach
    void close() {
        members.close();
    }

    /** Asserts that a packet of {@code mtu} bytes fills a datagram, and that a larger one is answered with that MTU. */
    private void assertMtu(int mtu, Member firstHop, int datagram) throws IOException {
        west.send(west.packetTo(east, mtu - 28));
        assertThat(firstHop.takeRaw().getFirst()).hasSize(datagram);
        west.send(west.packetTo(east, mtu - 27));
        assertThat(firstHop.takeRaw()).isEmpty();
        assertThat(ByteBuffer.wrap(west.arrived().getFirst()).getInt(24)).isEqualTo(mtu);
    }

    @Test
    void theMtuLeavesRoomForEspAndTheRelayHeader() throws IOException {
        assertMtu(1392, relay, 1472);
        west.punch(east);
        assertMtu(1408, east, 1472);
    }

    @Test
    void theKernelsMtuToTheFirstHopApplies() throws IOException {
        west.node.mtus.replace(Map.of(relay.udp().address(), 1400));
        assertMtu(1292, relay, 1372);
    }

    @Test
    void theMssOnAPunchedPathAlsoFitsThroughARelay() {
        west.punch(east);
        west.send(Ipv4Packet.of(Member.ipv4(1), Member.ipv4(3))
                .carrying(Transport.tcp(1, 2, Transport.SYN, Frames.bytes(2, 4, 0x05, 0x82), new byte[0]))
                .bytes());
        assertThat(ByteBuffer.wrap(east.arrived().getFirst()).getShort(42)).isEqualTo((short) (1392 - 40));
    }

    private static Ipv6Packet ipv6(int payload) {
        return Ipv6Packet.of(Member.ipv6(1), Member.ipv6(3)).carrying(Transport.udp(1, 2, Frames.payload(payload)));
    }

    private List<byte[]> sendThroughNarrowRelay(byte[] packet) {
        west.route(east.id, Kind.RELAYED, relay.udp(), relay.id, NARROW).send(packet);
        relay.receive();
        return east.arrived();
    }

    /** Returns a fragment's next header, offset with the M flag, and payload length. */
    private static List<Integer> fields(byte[] fragment) {
        var bytes = ByteBuffer.wrap(fragment);
        assertThat(bytes.get(6)).isEqualTo((byte) Ipv6Packet.FRAGMENT);
        return List.of((int) bytes.get(40), (int) bytes.getShort(42), bytes.getShort(4) - 8);
    }

    private static byte[] payloadOf(List<byte[]> fragments) {
        return Frames.concat(fragments.stream()
                .map(each -> Arrays.copyOfRange(each, 48, each.length))
                .toArray(byte[][]::new));
    }

    @Test
    void ipv6PacketsOf1280BytesCrossANarrowerPathAsFragments() {
        byte[] packet = ipv6(1232).bytes();
        List<byte[]> fragments = sendThroughNarrowRelay(packet);
        assertThat(fragments)
                .map(IndirectMtuTest::fields)
                .containsExactly(List.of(17, 1, 1120), List.of(17, 1120, 120));
        assertThat(payloadOf(fragments)).isEqualTo(Arrays.copyOfRange(packet, 40, 1280));
        int identification = ByteBuffer.wrap(fragments.getFirst()).getInt(44);
        assertThat(ByteBuffer.wrap(fragments.getLast()).getInt(44)).isEqualTo(identification);
        assertThat(ByteBuffer.wrap(sendThroughNarrowRelay(packet).getFirst()).getInt(44))
                .isNotEqualTo(identification);
    }

    @Test
    void aFragmentIsSplitFurtherUnderItsIdentification() {
        byte[] packet = ipv6(1224).fragment(1232, true).bytes();
        List<byte[]> fragments = sendThroughNarrowRelay(packet);
        assertThat(fragments)
                .map(IndirectMtuTest::fields)
                .containsExactly(List.of(17, 1232 + 1, 1120), List.of(17, 1232 + 1120 + 1, 112));
        assertThat(payloadOf(fragments)).isEqualTo(Arrays.copyOfRange(packet, 48, 1280));
        assertThat(fragments)
                .map(each -> ByteBuffer.wrap(each).getInt(44))
                .containsOnly(ByteBuffer.wrap(packet).getInt(44));
    }

    @Test
    void ipv6SendersAreNeverToldLessThan1280() {
        assertThat(sendThroughNarrowRelay(ipv6(1233).bytes())).isEmpty();
        assertThat(ByteBuffer.wrap(west.arrived().getFirst()).getInt(44)).isEqualTo(1280);
    }

    @Test
    void aPacketWithOtherExtensionHeadersIsNotFragmented() {
        assertThat(sendThroughNarrowRelay(
                        ipv6(1200).options(Ipv6Packet.HOP_BY_HOP, 1).bytes()))
                .isEmpty();
        assertThat(west.drops()).isEqualTo(Map.of(DropReason.TOO_BIG, 1L));
    }

    @Test
    void aReplyThatHasNoRoomInItsReceiveBufferIsDropped() {
        // The requests lie back to back and came without a relay header, which their replies need.
        byte[] arp = Frames.arp(1, Frames.macOf(Member.ipv4(3)), Member.ipv4(3), 0, Member.ipv4(1));
        byte[] request = Frames.vxlan(
                Member.PLAIN, Frames.ethernet(Frames.BROADCAST, Frames.macOf(Member.ipv4(3)), Frames.ARP, arp));
        var association = Associations.outbound(Member.spi(3, 1));
        for (int i = 0; i < 3; i++) {
            west.offerFromLink(east.id, Associations.sealed(association, request));
        }
        assertThat(west.receive().drops()).isEqualTo(Map.of(DropReason.TOO_BIG, 1L));
        relay.receive();
        assertThat(east.receive().drops()).isEqualTo(Map.of(DropReason.ARP_UNANSWERED, 2L));
    }
}
