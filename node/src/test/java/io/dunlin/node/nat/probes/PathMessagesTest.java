package io.dunlin.node.nat.probes;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.packet.path.StandIns;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PathMessagesTest {
    private static final IpAddress OWN = IpAddress.parse("192.0.2.1");
    private static final IpAddress HOST = IpAddress.parse("192.0.2.2");

    @Test
    void aMessageNamesThePortsAtBothEnds() {
        var ordinary = new PeerPaths.Peer("a", HOST, 1);
        var onFreePort = new PeerPaths.Peer("b", StandInAddress.of("b"), 1);
        var standIns = new StandIns();
        standIns.replace(Map.of(onFreePort.vtep(), new InetSocketAddress(HOST.toInetAddress(), 46_002)));
        String advice = ", although gossip gets through: workloads cannot reach each other; check the firewalls on and"
                + " between these hosts";

        assertThat(new PathMessages(OWN, 4789, () -> 4789, standIns).blocked(List.of(onFreePort, ordinary), _ -> false))
                .containsExactly(
                        "UDP port 4789 is blocked between 192.0.2.1 and a (192.0.2.2)" + advice,
                        "UDP ports 4789 and 46002 are blocked between 192.0.2.1 and b (192.0.2.2 port 46002)" + advice);
        assertThat(new PathMessages(OWN, 4789, () -> 46_100, standIns).recovered(List.of(ordinary)))
                .containsExactly("UDP ports 46100 and 4789 are open again between 192.0.2.1 and a (192.0.2.2)");
    }

    @Test
    void aPeerThatAnotherPathReachesIsNotReportedAsUnreachable() {
        var peers = List.of(new PeerPaths.Peer("a", HOST, 1), new PeerPaths.Peer("b", IpAddress.parse("192.0.2.3"), 1));

        assertThat(new PathMessages(OWN, 4789, () -> 4789, new StandIns()).blocked(peers, "b"::equals))
                .satisfiesExactlyInAnyOrder(
                        message -> assertThat(message).contains("and a (192.0.2.2),", "cannot reach each other"),
                        message -> assertThat(message).contains("and b (192.0.2.3),", "takes a slower path"));
    }
}
