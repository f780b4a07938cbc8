package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.Member.PATH_MTU;
import static io.dunlin.node.packet.path.Member.PLAIN;
import static io.dunlin.node.packet.path.Member.SECRET;
import static io.dunlin.node.packet.path.Member.ticket;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.FlowFilter;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.node.packet.routes.PeerRoute.Kind;
import io.dunlin.node.packet.routes.RelayTarget;
import io.dunlin.node.packet.transit.ControlSender;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests packets and control frames on punched paths, through relays and over links. */
class IndirectPathsTest {
    private final FourMembers members = new FourMembers();
    private final Member west = members.west;
    private final Member relay = members.relay;
    private final Member east = members.east;
    private final Member fourth = members.fourth;

    @AfterEach
    void close() {
        members.close();
    }

    /** Sends a packet in each network, lets the relays work in the given order, and expects both packets to arrive. */
    private static void assertCarries(Member from, Member to, Member... relays) {
        byte[] packet = from.packetTo(to, 1000);
        from.send(packet);
        from.node.send("secret", SECRET, packet);
        Arrays.stream(relays).forEach(Member::receive);
        assertThat(to.arrived()).containsExactly(packet);
        assertThat(to.node.arrived("secret")).containsExactly(packet);
        assertThat(to.drops()).isEmpty();
    }

    @Test
    void aPunchedPathEncryptsAPlainNetwork() {
        west.punch(east);
        assertCarries(west, east);
        assertCarries(east, west);
        assertThat(west.node.count(Counter.ESP_SEALED)).isEqualTo(2);
        assertThat(west.node.count(Counter.UNDERLAY_SENT_PACKETS)).isEqualTo(2);
    }

    @Test
    void aLinkCarriesPackets() {
        west.link(east);
        assertCarries(west, east);
        assertThat(west.node.count(Counter.LINK_SENT_PACKETS)).isEqualTo(2);
        assertThat(east.node.count(Counter.LINK_RECEIVED_PACKETS)).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aRelayForwardsBetweenUdpAndLinksWithoutDecrypting(boolean isWestLinked, boolean isEastLinked) {
        (isWestLinked ? west.link(relay) : west.punch(relay)).through(relay, east);
        (isEastLinked ? east.link(relay) : east.punch(relay)).through(relay, west);
        assertCarries(west, east, relay);
        assertCarries(east, west, relay);
        assertThat(relay.node.count(Counter.RELAYED_PACKETS)).isEqualTo(4);
        assertThat(relay.node.count(Counter.RELAYED_BYTES)).isEqualTo(4 * (16 + 16 + 1060 + 16));
        assertThat(relay.node.count(Counter.ESP_OPENED)).isZero();
        assertThat(relay.drops()).isEmpty();
    }

    @Test
    void eachHopHasItsOwnTypeAndTicket() throws IOException {
        west.punch(relay).through(relay, east);
        relay.punch(fourth).through(fourth, east);
        fourth.punch(east);
        west.send(west.packetTo(east, 10));
        var headers = new ArrayList<String>();
        var payloads = new ArrayList<String>();
        Member previous = west;
        for (Member next : List.of(relay, fourth, east)) {
            byte[] datagram = next.takeRaw().getFirst();
            headers.add(HexFormat.of().formatHex(datagram, 0, 16));
            payloads.add(HexFormat.of().formatHex(datagram, 16, datagram.length));
            east.route(west.id, Kind.NONE, null, 0, 0);
            previous.sendRaw(next, datagram);
            previous = next.receive();
        }
        assertThat(headers)
                .containsExactly(
                        "42aabbccdd0001020000000000000003",
                        "41aabbccdd0002040000000000000003",
                        "40aabbccdd0004030000000000000003");
        assertThat(Set.copyOf(payloads)).singleElement().asString().startsWith("80000013");
        assertThat(east.arrived()).containsExactly(west.packetTo(east, 10));
    }

    @Test
    void aRelayWithoutAUsableRouteFallsBackToItsLink() {
        west.punch(relay).through(relay, east);
        east.link(relay).through(relay, west);
        relay.route(east.id, Kind.NONE, null, 0, 0);
        assertCarries(west, east, relay);
    }

    @Test
    void aRelayAcceptsEveryVerifiedAddressAndTheLinkOfTheSender() {
        members.relayed();
        relay.route(new PeerRoute(
                1,
                Member.vtep(1),
                Kind.PUNCHED,
                fourth.udp(),
                0,
                ticket(2, 1),
                ticket(1, 2),
                PATH_MTU,
                Set.of(west.udp().address())));
        assertCarries(west, east, relay);
        west.paths.setLink(relay.id, west.linkTo(relay));
        west.route(east.id, Kind.RELAYED, new NextHop.OverLink(relay.id), relay.id, PATH_MTU);
        assertCarries(west, east, relay);
    }

    @Test
    void theTwoEndsMayUseDifferentPaths() {
        members.relayed();
        west.route(east.id, Kind.PUNCHED, east.udp(), 0, PATH_MTU);
        assertCarries(west, east);
        assertCarries(east, west, relay);
    }

    @Test
    void aDirectRouteKeepsPlaintextAndIsNotReportedAsActive() throws IOException {
        west.standIns.replace(Map.of(Member.vtep(east.id), new InetSocketAddress("192.0.2.3", 46_000)));
        west.route(east.id, Kind.DIRECT, east.udp(), 0, 0);
        west.punch(relay);
        byte[] packet = west.packetTo(east, 10);
        west.send(packet);
        assertThat(east.takeRaw()).containsExactly(west.vxlanTo(east, packet));
        assertThat(west.paths.drainActive()).isEmpty();
    }

    @Test
    void aPacketThatWaitedForItsKeyTakesTheCurrentPath() {
        west.punch(east);
        west.node.esp.adopt(SecurityAssociations.NONE, Associations.jdk());
        west.send(west.packetTo(east, 10));
        assertThat(east.arrived()).isEmpty();
        members.relayed();
        west.node.esp.adopt(west.associations(), Associations.jdk());
        west.node.outbound.sendHeld(1);
        relay.receive();
        assertThat(east.arrived()).containsExactly(west.packetTo(east, 10));
    }

    @Test
    void useIsReportedOnceWithAWakeUpAfterEachIdlePeriod() {
        var wakeUps = new AtomicInteger();
        members.relayed();
        east.paths.onFirstUse(wakeUps::incrementAndGet);
        assertCarries(west, east, relay);
        assertThat(west.paths.drainActive()).containsExactlyInAnyOrder(2L, 3L);
        assertThat(relay.paths.drainActive()).containsExactlyInAnyOrder(1L, 3L);
        assertThat(east.paths.drainActive()).containsExactlyInAnyOrder(1L, 2L);
        assertThat(wakeUps).hasValue(2);

        east.punch(fourth); // A new snapshot must not forget that the path is in use.
        assertCarries(west, east, relay);
        assertThat(east.paths.drainActive()).hasSize(2);
        assertThat(wakeUps).hasValue(2);

        assertThat(east.paths.drainActive()).isEmpty();
        assertCarries(west, east, relay);
        assertThat(wakeUps).hasValue(4);
    }

    @Test
    void controlFramesNameTheirRealSourceAndTheirRelay() {
        members.relayed();
        fourth.link(west);
        west.standIns.replace(Map.of(Member.vtep(east.id), new InetSocketAddress("192.0.2.3", 46_000)));
        east.sendControl(west.udp(), null, 0x50, 1);
        east.sendControl(relay.udp(), new RelayTarget(ticket(3, 2), west.id), 0x50, 2);
        fourth.sendControl(new NextHop.OverLink(west.id), null, 0x50, 3);
        relay.receive();
        assertThat(west.receive().frames)
                .containsExactly(
                        new Member.Frame(east.udp(), 0, "5001"),
                        new Member.Frame(relay.udp(), relay.id, "5002"),
                        new Member.Frame(new NextHop.OverLink(fourth.id), 0, "5003"));
        assertThat(west.node.count(Counter.CONTROL_FRAMES_RECEIVED)).isEqualTo(3);
        assertThat(east.node.count(Counter.CONTROL_FRAMES_SENT)).isEqualTo(2);
        assertThat(west.paths.drainActive()).isEmpty();
        assertThat(relay.paths.drainActive()).containsExactlyInAnyOrder(1L, 3L);
        assertThat(west.drops()).isEmpty();
    }

    @Test
    void aNodeOnAFreePortAcceptsFramesFromAnyPortAndNeverReplies() throws IOException {
        Member stranger = members.add(4, "198.51.100.1", 50_123);
        stranger.sendControl(east.udp(), null, 0x50);
        stranger.sendRaw(east, ControlSender.dialBackOf(new byte[16]));
        assertThat(east.receive().frames).containsExactly(new Member.Frame(stranger.udp(), 0, "50"));
        assertThat(east.tokens).containsExactly("00".repeat(16));
        assertThat(stranger.takeRaw()).isEmpty();
    }

    @Test
    void onlyControlFramesAndWholeTokensCanBeSent() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ControlSender.datagramOf(null, Frames.bytes(0x08, 0)))
                .withMessageContaining("0x50");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ControlSender.dialBackOf(new byte[15]))
                .withMessageContaining("expected 16");
    }

    @Test
    void theTraceNamesRelayedPacketsWithoutTheirTicket() throws IOException {
        members.relayed();
        west.send(west.packetTo(east, 10));
        var lines = new ArrayList<String>();
        relay.node.inbound.run(
                relay.node.table,
                new PacketTrace(new PacketTrace.Lines(1, FlowFilter.ALL, lines::add, new StandIns()), 8),
                0);
        assertThat(lines)
                .containsExactly("#1 underlay 192.0.2.1, 120 B relay header for node 0000000000000003 | relayed");
    }

    @Test
    @Timeout(60)
    void aGsoPacketPassesALinuxRelayAsOneMessage() throws IOException {
        Assumptions.assumeTrue(Linux.unavailableReason().isEmpty(), "needs the Linux socket");
        try (var from = new Member(1, linuxSocket(1));
                var via = new Member(2, linuxSocket(2));
                var to = new Member(3, linuxSocket(3))) {
            Assumptions.assumeTrue(via.socket.kind().contains("(UDP_SEGMENT, UDP_GRO)"), "needs GSO and GRO");
            from.punch(via).through(via, to);
            to.punch(via).through(via, from);
            byte[] payload = Frames.payload(40 * 1000 + 123);
            byte[] packet = Ipv4Packet.of(Member.ipv4(1), Member.ipv4(3))
                    .carrying(Transport.udp(1, 2, payload))
                    .bytes();
            var device = new EncryptedSegmentsPropertyTest.SuperPackets(packet, 20, 8, 1000);
            var own = new Route.Local(device, Frames.macOf(Member.ipv4(1)));
            from.node.table =
                    from.node.table.with(edit -> edit.putRoute(new Vni(PLAIN), IpAddress.parse(Member.ipv4(1)), own));
            from.node.outbound.run(device, PLAIN, from.node.table, null, 0);
            for (Member next : List.of(via, to)) {
                while (next.node.inbound.run(next.node.table, null, 0) == 0
                        && !Thread.currentThread().isInterrupted()) {
                    Thread.onSpinWait(); // Loopback delivery may be deferred to a kernel thread.
                }
                assertThat(next.node.inboundBatch.count()).isEqualTo(41);
                assertThat(next.node.inboundBatch.slotsUsed()).isOne();
            }
            byte[][] received = to.node.arrived("plain").stream()
                    .map(each -> Arrays.copyOfRange(each, 28, each.length))
                    .toArray(byte[][]::new);
            assertThat(Frames.concat(received)).isEqualTo(payload);
        }
    }

    private static UdpBatchSocket linuxSocket(int host) throws IOException {
        return LinuxUdpSocket.open(IpAddress.parse("127.0.151." + host), 0, 1, true);
    }
}
