package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.testkit.Frames.macOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Vni;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** West's endpoint web sends to east's endpoint db. Either may have replaced the endpoint that the other node knows. */
class IdentityMacsTest {
    private static final String WEB = "10.0.0.2";
    private static final String DB = "10.0.0.3";
    private static final long WEB_MAC = MacAddress.ofIdentity(1);
    private static final long DB_MAC = MacAddress.ofIdentity(-2);
    private static final long SUCCESSOR = MacAddress.ofIdentity(3);

    private final TwoNodes nodes = TwoNodes.inTheClear();
    private final byte[] packet = TwoNodes.ipv4().bytes();

    IdentityMacsTest() {
        attach(nodes.west, "web", WEB, WEB_MAC);
        attach(nodes.east, "db", DB, DB_MAC);
        route(nodes.west, DB, new Route.Remote(IpAddress.parse("192.0.2.2"), DB_MAC));
        route(nodes.east, WEB, new Route.Remote(IpAddress.parse("192.0.2.1"), WEB_MAC));
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    void theSuccessorOfTheSenderIsDropped() {
        send(packet);
        attach(nodes.west, "web", WEB, SUCCESSOR);
        send(packet);

        assertThat(nodes.east.arrived("db")).containsExactly(packet);
        assertThat(nodes.east.counters.drops()).containsEntry(DropReason.SPOOFED_SOURCE, 1L);
    }

    @Test
    void theSuccessorOfTheReceiverGetsNothingThatWasMeantForItsPredecessor() {
        attach(nodes.east, "db", DB, SUCCESSOR);
        send(packet);

        assertThat(nodes.east.arrived("db")).isEmpty();
        assertThat(nodes.east.counters.drops()).containsEntry(DropReason.WRONG_MAC, 1L);
    }

    @Test
    void theSuccessorsMulticastIsDropped() {
        var west = new MulticastFixture(nodes.west, VNI).sendTo(IpAddress.parse("192.0.2.2"));
        var _ = west.attach("web", WEB);
        var east = new MulticastFixture(nodes.east, VNI);
        east.join(east.attach("db", DB), "239.1.1.1");
        byte[] toGroup = Ipv4Packet.of(WEB, "239.1.1.1")
                .carrying(Transport.udp(1, 2, Frames.payload(10)))
                .bytes();

        send(toGroup);
        attach(nodes.west, "web", WEB, SUCCESSOR);
        send(toGroup);

        assertThat(nodes.east.arrived("db")).containsExactly(toGroup);
        assertThat(nodes.east.counters.drops()).containsEntry(DropReason.SPOOFED_SOURCE, 1L);
    }

    @Test
    void theSuccessorsFirstSynWaitsForItsAnnouncement() {
        var kept = new EarlySyns(() -> nodes.east.table, _ -> {});
        nodes.east.inbound.keepEarlySyns(kept);
        byte[] syn = Ipv4Packet.of(WEB, DB)
                .carrying(Transport.tcp(1, 80, Transport.SYN, new byte[0], new byte[0]))
                .bytes();
        attach(nodes.west, "web", WEB, SUCCESSOR);
        send(syn);

        route(nodes.east, WEB, new Route.Remote(IpAddress.parse("192.0.2.1"), SUCCESSOR));
        nodes.east.inbound.run(kept, nodes.east.table, null, nodes.east.now);

        assertThat(nodes.east.arrived("db")).containsExactly(syn);
    }

    @Test
    void aStaticOrReleasedPeerSeesOnlyDerivedAddresses() {
        nodes.west.remote(VNI, "192.0.2.2", DB);
        nodes.west.send("web", VNI, packet);
        assertThat(nodes.eastHost.take()).isEqualTo(Frames.vxlan(VNI, Frames.ethernet(macOf(DB), macOf(WEB), packet)));

        byte[] request = Frames.arp(1, macOf(DB), DB, 0, WEB);
        nodes.westHost.deliver(
                nodes.eastHost.address(),
                Frames.vxlan(VNI, Frames.ethernet(Frames.BROADCAST, macOf(DB), Frames.ARP, request)));
        nodes.west.receive();
        byte[] reply = Frames.arp(2, macOf(WEB), WEB, macOf(DB), DB);
        assertThat(nodes.eastHost.take())
                .isEqualTo(Frames.vxlan(VNI, Frames.ethernet(macOf(DB), macOf(WEB), Frames.ARP, reply)));

        send(packet);
        assertThat(nodes.east.arrived("db")).containsExactly(packet);
    }

    private void send(byte[] bytes) {
        nodes.west.send("web", VNI, bytes);
        nodes.east.receive();
    }

    private static void attach(PathFixture node, String device, String address, long mac) {
        route(node, address, new Route.Local(node.device(device), mac));
    }

    private static void route(PathFixture node, String address, Route route) {
        node.table = node.table.with(edit -> edit.putRoute(new Vni(VNI), IpAddress.parse(address), route));
    }
}
