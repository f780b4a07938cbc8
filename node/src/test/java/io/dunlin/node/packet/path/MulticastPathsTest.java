package io.dunlin.node.packet.path;

import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that copies are encrypted and relayed like unicast packets. */
class MulticastPathsTest {
    private static final String GROUP = "239.1.2.3";
    private static final String GROUP6 = "ff05::123";

    @Test
    void aCopyInAnEncryptedNetworkIsEncrypted() {
        try (var nodes = TwoNodes.encrypted()) {
            new MulticastFixture(nodes.west, TwoNodes.VNI)
                    .sendTo(nodes.eastHost.address())
                    .attach("web", "10.0.0.2");
            var east = new MulticastFixture(nodes.east, TwoNodes.VNI);
            east.join(east.attach("db", "10.0.0.3"), GROUP);
            byte[] packet = Ipv4Packet.of("10.0.0.2", GROUP)
                    .carrying(Transport.udp(1, 2, payload(TwoNodes.ENCRYPTED_MTU - 28)))
                    .bytes();

            nodes.west.send("web", TwoNodes.VNI, packet);
            nodes.east.receive();

            assertThat(nodes.east.arrived("db")).containsExactly(packet);
            assertThat(nodes.east.count(Counter.ESP_OPENED)).isEqualTo(1);
        }
    }

    @Test
    void copiesTakeRelaysAndLinksAndAreFragmentedToFitThem() {
        try (var members = new FourMembers().relayed()) {
            members.west.link(members.fourth);
            new MulticastFixture(members.west.node, Member.PLAIN)
                    .sendTo(Member.vtep(3))
                    .sendTo(Member.vtep(4))
                    .attach("plain", Member.ipv4(1), Member.ipv6(1));
            for (Member receiver : List.of(members.east, members.fourth)) {
                var groups = new MulticastFixture(receiver.node, Member.PLAIN);
                groups.join(groups.attach("plain", Member.ipv4(receiver.id), Member.ipv6(receiver.id)), GROUP, GROUP6);
            }
            byte[] small = Ipv4Packet.of(Member.ipv4(1), GROUP)
                    .carrying(Transport.udp(1, 2, payload(100)))
                    .bytes();
            Transport large = Transport.udp(1, 2, payload(1400));

            members.west.send(small);
            members.west.send(
                    Ipv4Packet.of(Member.ipv4(1), GROUP).carrying(large).bytes());
            members.west.send(
                    Ipv6Packet.of(Member.ipv6(1), GROUP6).carrying(large).bytes());

            assertThat(members.relay.arrived()).isEmpty();
            List<byte[]> relayed = members.east.arrived();
            assertThat(relayed).map(each -> each.length).containsExactly(128, 1388, 60, 1392, 112);
            assertThat(relayed.getFirst()).isEqualTo(small);
            assertThat(members.fourth.arrived()).map(each -> each.length).containsExactly(128, 1404, 44, 1408, 96);
        }
    }
}
