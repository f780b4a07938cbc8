package io.dunlin.node.packet.policy;

import static io.dunlin.node.packet.policy.StageFixture.NETWORK;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.dunlin.node.AccessPolicy;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests what the tests of the paths do not reach: multicast copies, a full flow table, and allocation. */
class PolicyStageTest {
    private static final String WEB = "10.0.0.2";
    private static final String DB = "10.0.0.3";

    private final StageFixture node = new StageFixture("web:53", "label=tier=b:80", "fd00::/64");

    private static byte[] udp(String source, int sourcePort, String destination, int port) {
        return Ipv4Packet.of(source, destination)
                .carrying(Transport.udp(sourcePort, port, payload(16)))
                .bytes();
    }

    private static byte[] tcp(String source, int sourcePort, String destination, int port, int flags) {
        return Ipv4Packet.of(source, destination)
                .carrying(Transport.tcp(sourcePort, port, flags, new byte[0], payload(0)))
                .bytes();
    }

    private boolean admitsCopy(String member, int port) {
        node.load(udp(WEB, 4000, "239.1.1.1", port));
        node.batch.setTransport(0, IpProtocol.UDP, node.batch.start(0) + 20);
        return node.stage.admitsCopy(
                node.batch, 0, NETWORK.value(), 0, IpAddress.parse(member).low(), 0);
    }

    @Test
    void aCopyNeedsARuleOfItsMemberAndIsNeverAnswered() {
        assertThat(admitsCopy(DB, 53)).isTrue();
        assertThat(admitsCopy("10.0.0.4", 54)).as("a member without rules").isTrue();
        node.check(udp(DB, 54, WEB, 4000));
        assertThat(admitsCopy(DB, 54)).as("a copy is not a reply").isFalse();
        assertThat(node.counters.drops()).isEqualTo(Map.of(DropReason.DENIED, 1L));
        assertThat(node.guards.denied(NETWORK, "db")).isOne();
        assertThat(node.stage.refusals().isEmpty()).isTrue();
    }

    @Test
    void answeringACopyDoesNotOpenAFlowThatOutlivesTheRule() {
        assertThat(admitsCopy(DB, 53)).isTrue();
        assertThat(node.check(udp(DB, 53, WEB, 4000))).isEqualTo(Verdict.UNCHECKED);
        node.allow("nobody");
        assertThat(node.check(udp(WEB, 4000, DB, 53))).isEqualTo(Verdict.DENIED);
    }

    @Test
    void evictionsAreCounted() {
        for (int target = 1; target <= 5; target++) {
            byte[] packet = udp(DB, 1, WEB, target);
            for (int port = 0; port < 65_536; port++) {
                packet[20] = (byte) (port >> 8);
                packet[21] = (byte) port;
                node.check(packet);
            }
        }
        assertThat(node.counters.get(Counter.POLICY_FLOWS_EVICTED)).isGreaterThanOrEqualTo(65_536);
    }

    @Test
    void countsOutliveTheirEndpointsButNotWithoutBound() {
        node.check(udp(WEB, 1, DB, 1));
        node.guards.remove(NETWORK, StageFixture.DB);
        assertThat(node.guards.denied(NETWORK, "db")).isOne();
        AccessPolicy policy = AccessPolicy.allowFrom("web");
        for (int i = 0; i < 5000; i++) {
            node.guards.put(NETWORK, StageFixture.DB, Map.of("service" + i, policy), Set::of);
        }
        assertThat(node.guards.denied(NETWORK, "db")).isZero();
    }

    @Test
    void noKindOfPacketAllocates() {
        byte[][] packets = {
            udp(WEB, 1, DB, 53),
            udp(DB, 53, WEB, 1),
            udp(WEB, 1, DB, 54),
            udp(DB, 2, WEB, 2),
            udp(WEB, 2, DB, 2),
            tcp(WEB, 1, DB, 80, Transport.SYN),
            tcp(WEB, 1, DB, 81, Transport.ACK),
            tcp(DB, 3, WEB, 3, Transport.SYN),
            tcp(WEB, 3, DB, 3, Transport.ACK),
            Ipv4Packet.of(WEB, DB)
                    .carrying(Transport.icmp(3, 3, 0, udp(DB, 2, WEB, 2)))
                    .bytes(),
            Ipv6Packet.of("fd00::2", "fd00::3")
                    .fragment(8, false)
                    .carrying(Transport.raw(17, payload(8)))
                    .bytes()
        };
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 20 && least > 0; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 50_000; i++) {
                node.now += 1_000_000;
                node.check(packets[i % packets.length]);
            }
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertThat(least).isZero();
        assertThat(node.guards.denied(NETWORK, "db")).isPositive();
    }
}
