package io.dunlin.node.packet.path;

import static io.dunlin.testkit.Frames.macOf;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.SimulatedUnderlay;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.DropReason;
import java.util.Map;

/**
 * Two nodes that run on the test thread, connected by a simulated underlay. Both networks use the same addresses:
 * <pre>
 *  web 10.0.0.2 fd00::2  ─┐                                               ┌─ db 10.0.0.3 fd00::3
 *  app 10.0.0.4          ─┤ west 192.0.2.1 ── underlay ── east 192.0.2.2 ─┤
 *  red 10.0.0.2 (VNI 8)  ─┘                                               └─ blue 10.0.0.3 (VNI 8)
 * </pre>
 */
final class TwoNodes implements AutoCloseable {
    static final int VNI = 7;
    static final int OTHER = 8;
    static final int ENCRYPTED_MTU = 1408;
    /** SPIs of the encrypted network. */
    static final int WEST_TO_EAST = 0x8000_0011;

    static final int EAST_TO_WEST = 0x8000_0022;

    final SimulatedUnderlay underlay = new SimulatedUnderlay(1);
    final SimulatedUnderlay.Host westHost = underlay.host("192.0.2.1");
    final SimulatedUnderlay.Host eastHost = underlay.host("192.0.2.2");
    final PathFixture west;
    final PathFixture east;

    private TwoNodes(int mtu, boolean isEncrypted) {
        west = new PathFixture(westHost, 9000)
                .network(VNI, mtu, isEncrypted)
                .network(OTHER, 1450)
                .local(VNI, "web", "10.0.0.2", "fd00::2")
                .local(VNI, "app", "10.0.0.4")
                .local(OTHER, "red", "10.0.0.2")
                .remote(VNI, "192.0.2.2", "10.0.0.3", "fd00::3")
                .remote(OTHER, "192.0.2.2", "10.0.0.3");
        east = new PathFixture(eastHost, 9000)
                .network(VNI, mtu, isEncrypted)
                .network(OTHER, 1450)
                .local(VNI, "db", "10.0.0.3", "fd00::3")
                .local(OTHER, "blue", "10.0.0.3")
                .remote(VNI, "192.0.2.1", "10.0.0.2", "fd00::2", "10.0.0.4")
                .remote(OTHER, "192.0.2.1", "10.0.0.2");
    }

    static TwoNodes inTheClear() {
        return new TwoNodes(1450, false);
    }

    /**
     * Returns nodes whose first network is encrypted, with security associations installed. The second network is
     * unencrypted.
     */
    static TwoNodes encrypted() {
        var nodes = new TwoNodes(ENCRYPTED_MTU, true);
        nodes.west.esp.adopt(Associations.with("192.0.2.2", WEST_TO_EAST, EAST_TO_WEST), Associations.jdk());
        nodes.east.esp.adopt(Associations.with("192.0.2.1", EAST_TO_WEST, WEST_TO_EAST), Associations.jdk());
        return nodes;
    }

    /** Returns an IPv4 packet from web to db. */
    static Ipv4Packet ipv4() {
        return Ipv4Packet.of("10.0.0.2", "10.0.0.3").carrying(Transport.udp(1000, 2000, payload(100)));
    }

    /** Returns an IPv6 packet from web to db. */
    static Ipv6Packet ipv6() {
        return Ipv6Packet.of("fd00::2", "fd00::3").carrying(Transport.udp(1000, 2000, payload(100)));
    }

    /** Returns a packet from db to web. */
    static Ipv4Packet back() {
        return Ipv4Packet.of("10.0.0.3", "10.0.0.2").carrying(Transport.udp(2000, 1000, payload(100)));
    }

    /** Returns the VXLAN datagram that carries a packet for web from east to west. */
    static byte[] datagram(int vni, byte[] packet) {
        return Frames.vxlan(vni, Frames.ethernet(macOf("10.0.0.2"), macOf("10.0.0.3"), packet));
    }

    /** Returns the VXLAN datagram that carries a packet from db to web. */
    static byte[] datagram(int vni) {
        return datagram(vni, back().bytes());
    }

    /** Delivers a datagram from east to west and processes it. */
    void westReceives(byte[] datagram) {
        westHost.deliver(eastHost.address(), datagram);
        west.receive();
    }

    /** Asserts that west dropped one packet for this reason, and neither delivered nor sent anything. */
    void assertWestDropped(DropReason reason) {
        assertWestDropped(reason, 1);
    }

    /** Asserts that west dropped this many packets for this reason, and neither delivered nor sent anything. */
    void assertWestDropped(DropReason reason, long packets) {
        assertThat(west.counters.drops()).isEqualTo(Map.of(reason, packets));
        assertThat(west.arrivedAnywhere()).isZero();
        assertThat(eastHost.waiting()).isZero();
    }

    @Override
    public void close() {
        west.close();
        east.close();
    }
}
