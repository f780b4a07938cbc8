package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.Member.PATH_MTU;
import static io.dunlin.node.packet.path.Member.relayed;
import static io.dunlin.node.packet.path.Member.ticket;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PacketLink;
import io.dunlin.node.packet.routes.PeerRoute.Kind;
import io.dunlin.node.packet.routes.RelayBudget;
import io.dunlin.node.packet.routes.RelayLimits;
import io.dunlin.node.packet.routes.RelayTarget;
import io.dunlin.node.packet.transit.ControlSender;
import io.dunlin.testkit.Frames;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Provokes each way in which a packet is dropped on a path that is not direct, and reads its counter. */
class DroppedPathFramesTest {
    private static final byte[] ESP = Frames.bytes(0x80, 1, 2, 3);
    private static final byte[] CONTROL = Frames.bytes(0x50, 1);

    private final FourMembers members = new FourMembers().relayed();
    private final Member west = members.west;
    private final Member relay = members.relay;
    private final Member east = members.east;
    private final Member fourth = members.fourth;

    @AfterEach
    void close() {
        members.close();
    }

    /** Asserts that a member dropped these packets and no others, and that nothing was delivered or sent anywhere. */
    private void assertDropped(Member member, DropReason reason, long packets) throws IOException {
        assertThat(member.arrived()).isEmpty();
        assertThat(member.drops()).isEqualTo(Map.of(reason, packets));
        for (Member each : List.of(west, relay, east, fourth)) {
            assertThat(each.takeRaw()).isEmpty();
            assertThat(each.frames).isEmpty();
            assertThat(each.tokens).isEmpty();
        }
    }

    @Test
    void aPeerWithoutAUsableRouteIsUnreachableButReportedAsActive() throws IOException {
        west.route(east.id, Kind.NONE, east.udp(), 0, PATH_MTU).send(west.packetTo(east, 10));
        assertThat(west.paths.drainActive()).containsExactly(3L);
        west.route(east.id, Kind.LINK, new NextHop.OverLink(east.id), 0, PATH_MTU)
                .send(west.packetTo(east, 10));
        west.route(east.id, Kind.RELAYED, fourth.udp(), fourth.id, PATH_MTU).send(west.packetTo(east, 10));
        west.sendControl(new NextHop.OverLink(east.id), null, 0x50);
        assertDropped(west, DropReason.NO_PATH, 4);
    }

    @Test
    void anOutboundOnlyNodeSendsNoPlaintext() throws IOException {
        west.paths.setOutboundOnly(true);
        west.node.remote(Member.PLAIN, "192.0.2.4", Member.ipv4(fourth.id));
        west.send(west.packetTo(fourth, 10));
        assertDropped(west, DropReason.NO_PATH, 1);
    }

    @Test
    void anOutboundOnlyNodeAcceptsNoPlaintext() throws IOException {
        west.node.remote(Member.PLAIN, "192.0.2.4", Member.ipv4(fourth.id));
        byte[] datagram = fourth.vxlanTo(west, fourth.packetTo(west, 10));
        fourth.sendRaw(west, datagram);
        assertThat(west.arrived()).as("while it is an ordinary node").hasSize(1);
        west.paths.setOutboundOnly(true);
        fourth.sendRaw(west, datagram);
        assertDropped(west, DropReason.PATH_NOT_ENCRYPTED, 1);
    }

    @Test
    void linksAndExtraSocketsAcceptNoPlaintext() throws IOException {
        west.node.remote(Member.PLAIN, "192.0.2.4", Member.ipv4(fourth.id));
        Member extra = members.add(1, "198.51.100.1", Member.CLUSTER_PORT);
        fourth.sendRaw(extra, fourth.vxlanTo(west, fourth.packetTo(west, 10)));
        west.node.inbound.run(extra.socket, west.node.table, null, 0);
        west.offerFromLink(east.id, east.vxlanTo(west, east.packetTo(west, 10)));
        assertDropped(west, DropReason.PATH_NOT_ENCRYPTED, 2);
    }

    @Test
    void plaintextFromThePunchedAddressIsNotThePeers() throws IOException {
        west.punch(east);
        east.sendRaw(west, east.vxlanTo(west, east.packetTo(west, 10)));
        assertDropped(west, DropReason.UNKNOWN_VTEP, 1);
    }

    @Test
    void aStandInAddressNeverAppearsOnAnIpv6Underlay() throws IOException {
        Member ipv6 = members.add(1, "2001:db8::1", Member.CLUSTER_PORT);
        Member impostor = members.add(3, "100::3", Member.CLUSTER_PORT);
        impostor.sendRaw(ipv6, east.vxlanTo(west, east.packetTo(west, 10)));
        assertDropped(ipv6, DropReason.UNKNOWN_VTEP, 1);
        ipv6.send(west.packetTo(east, 10));
        assertThat(impostor.takeRaw()).isEmpty();
        assertThat(ipv6.drops()).containsEntry(DropReason.UNDERLAY_UNREACHABLE, 1L);
    }

    @Test
    void onlyAPeerThatSupportsPathsMaySendFromAnotherAddress() throws IOException {
        fourth.route(west.id, Kind.PUNCHED, west.udp(), 0, PATH_MTU).send(fourth.packetTo(west, 10));
        assertDropped(west, DropReason.ESP_UNKNOWN_SPI, 1);
    }

    @Test
    void aForgedPacketDoesNotMakeAPeerActive() throws IOException {
        east.send(east.packetTo(west, 10));
        relay.receive();
        byte[] datagram = west.takeRaw().getFirst();
        datagram[40] ^= 1;
        fourth.sendRaw(west, datagram);
        assertDropped(west, DropReason.ESP_NOT_AUTHENTIC, 1);
        assertThat(west.paths.drainActive()).isEmpty();
    }

    @Test
    void aMemberCannotSendAsAnother() throws IOException {
        relay.node.local(Member.PLAIN, "plain", Member.ipv4(east.id));
        relay.send(east.packetTo(west, 10));
        assertDropped(west, DropReason.SPOOFED_SOURCE, 1);
    }

    @Test
    void truncatedFramesAreMalformed() throws IOException {
        byte[] header = relayed(0x42, ticket(1, 2), east.id, new byte[0]);
        byte[] dialBack = ControlSender.dialBackOf(new byte[16]);
        for (int length = 1; length <= 16; length++) {
            west.sendRaw(relay, Arrays.copyOf(header, length));
            west.sendRaw(relay, Arrays.copyOf(dialBack, length));
        }
        west.sendRaw(relay, Arrays.copyOf(dialBack, 18));
        assertDropped(relay, DropReason.PATH_FRAME_MALFORMED, 33);
    }

    @Test
    void aRelayHeaderCarriesOnlyEspAndControlFrames() throws IOException {
        byte[] vxlan = west.vxlanTo(relay, west.packetTo(relay, 10));
        byte[] dialBack = ControlSender.dialBackOf(new byte[16]);
        for (byte[] payload : List.of(vxlan, dialBack, relayed(0x42, ticket(1, 2), east.id, ESP))) {
            west.sendRaw(relay, relayed(0x42, ticket(1, 2), east.id, payload));
            west.sendRaw(relay, relayed(0x40, ticket(1, 2), relay.id, payload));
        }
        relay.offerFromLink(west.id, dialBack);
        assertDropped(relay, DropReason.PATH_FRAME_MALFORMED, 7);
    }

    @Test
    void aFullLinkDropsPackets() throws IOException {
        west.link(east).paths.setLink(east.id, new PacketLink() {
            @Override
            public boolean offerPacket(MemorySegment segment, long offset, int length) {
                return false;
            }

            @Override
            public void flushPackets() {}
        });
        west.send(west.packetTo(east, 10));
        assertDropped(west, DropReason.LINK_FULL, 1);
    }

    @Test
    void aFloodFromOneAddressIsLimitedAndDoesNotAffectMembers() {
        Member workload = members.add(4, "192.0.2.2", 50_000); // the relay's address, as an egress gateway uses it
        for (int i = 0; i < 300; i++) {
            workload.sendRaw(west, CONTROL);
        }
        assertThat(west.receive().frames).hasSize(256);
        assertThat(west.drops()).isEqualTo(Map.of(DropReason.CONTROL_RATE_LIMIT, 44L));
        relay.sendRaw(west, CONTROL);
        fourth.sendRaw(west, CONTROL);
        assertThat(west.receive().frames).hasSize(258);
        west.node.now += 1_000_000;
        workload.sendRaw(west, CONTROL);
        assertThat(west.receive().frames).hasSize(259);
    }

    @Test
    void aMembersControlFramesAreLimitedAtTheRelay() {
        for (int i = 0; i < 1030; i++) {
            west.sendRaw(relay, relayed(0x42, ticket(1, 2), east.id, CONTROL));
        }
        assertThat(relay.receive().drops()).isEqualTo(Map.of(DropReason.CONTROL_RATE_LIMIT, 6L));
    }

    @Test
    void aRelayThatIsOffForwardsNothing() throws IOException {
        relay.paths.setRelayLimits(RelayLimits.OFF);
        west.send(west.packetTo(east, 10));
        west.sendRaw(relay, relayed(0x42, ticket(1, 2), east.id, CONTROL));
        assertDropped(relay, DropReason.RELAY_OFF, 2);
    }

    @Test
    void aTicketMustBelongToAMember() throws IOException {
        west.sendRaw(relay, relayed(0x42, ticket(2, 1), east.id, ESP));
        west.sendRaw(relay, relayed(0x40, ticket(4, 2), relay.id, CONTROL));
        assertDropped(relay, DropReason.RELAY_UNKNOWN_TICKET, 2);
    }

    @Test
    void aTicketIsValidOnlyFromItsOwner() throws IOException {
        byte[] datagram = relayed(0x42, ticket(1, 2), east.id, ESP);
        fourth.sendRaw(relay, datagram);
        relay.offerFromLink(fourth.id, datagram);
        assertDropped(relay, DropReason.RELAY_WRONG_SOURCE, 2);
        assertThat(relay.paths.drainActive()).isEmpty();
    }

    @Test
    void aStrangersPacketDoesNotJoinAMembersRun() throws IOException {
        byte[] datagram = relayed(0x42, ticket(1, 2), east.id, ESP);
        west.sendRaw(relay, datagram);
        fourth.sendRaw(relay, datagram);
        assertThat(relay.receive().drops()).isEqualTo(Map.of(DropReason.RELAY_WRONG_SOURCE, 1L));
        assertThat(east.takeRaw()).hasSize(1);
    }

    @Test
    void aRelayNeitherReflectsNorLoops() throws IOException {
        west.sendRaw(relay, relayed(0x42, ticket(1, 2), 99, ESP));
        west.sendRaw(relay, relayed(0x42, ticket(1, 2), west.id, ESP));
        west.sendRaw(relay, relayed(0x40, ticket(1, 2), east.id, ESP));
        relay.receive().through(east, fourth);
        west.sendRaw(relay, relayed(0x41, ticket(1, 2), fourth.id, ESP));
        east.sendRaw(relay, relayed(0x42, ticket(3, 2), fourth.id, ESP));
        relay.receive().route(fourth.id, Kind.NONE, null, 0, 0);
        west.sendRaw(relay, relayed(0x42, ticket(1, 2), fourth.id, ESP));
        assertDropped(relay, DropReason.RELAY_NO_ROUTE, 6);
    }

    @Test
    void aNewPairWaitsUntilAnotherIsIdle() throws IOException {
        relay.paths.setRelayLimits(new RelayLimits(1, RelayLimits.UNLIMITED_RATE));
        fourth.punch(relay).through(relay, east);
        var toEast = new RelayTarget(ticket(4, 2), east.id);
        fourth.sendControl(relay.udp(), toEast, 0x50); // This takes no place.
        west.send(west.packetTo(east, 10));
        east.send(east.packetTo(west, 10));
        fourth.send(fourth.packetTo(east, 10));
        fourth.sendControl(relay.udp(), toEast, 0x50);
        assertThat(relay.receive().drops()).isEqualTo(Map.of(DropReason.RELAY_PAIR_LIMIT, 2L));
        assertThat(east.takeRaw()).hasSize(2);
        assertThat(west.takeRaw()).hasSize(1);

        relay.node.now += RelayBudget.IDLE_NANOS;
        fourth.send(fourth.packetTo(east, 10));
        relay.receive();
        assertThat(east.takeRaw()).hasSize(1);
    }

    @Test
    void theRateLimitDropsPacketsButNotControlFrames() {
        relay.paths.setRelayLimits(new RelayLimits(1, 10_000));
        byte[] datagram = relayed(0x42, ticket(1, 2), east.id, Arrays.copyOf(ESP, 1024 - 16));
        for (int i = 0; i < 140; i++) {
            west.sendRaw(relay, datagram);
        }
        west.sendRaw(relay, relayed(0x42, ticket(1, 2), east.id, CONTROL));
        assertThat(relay.receive().drops()).isEqualTo(Map.of(DropReason.RELAY_RATE_LIMIT, 12L));
        assertThat(east.receive().frames).hasSize(1);

        relay.node.now += 1_000_000_000;
        for (int i = 0; i < 10; i++) {
            west.sendRaw(relay, datagram);
        }
        assertThat(relay.receive().node.count(Counter.RELAYED_PACKETS)).isEqualTo(128 + 1 + 9);
    }
}
