package io.dunlin.node.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.HeaderRun;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.packet.PacketBatch;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which TCP segments may skip the checks of the receive path. */
class HeaderRunTest {
    private static int append(PacketBatch batch, int flags) {
        byte[] packet = Ipv4Packet.of("10.0.0.2", "10.0.0.3")
                .carrying(Transport.tcp(4000, 80, flags, new byte[0], Frames.payload(100)))
                .bytes();
        byte[] datagram = Frames.vxlan(7, Frames.ethernet(1, 2, packet));
        batch.memory().put(batch.nextStart(), datagram);
        return batch.append(datagram.length);
    }

    @ParameterizedTest
    @ValueSource(ints = {Transport.SYN, Transport.FIN, Transport.RST})
    void aSegmentThatOpensOrClosesAConnectionTakesTheSlowPath(int flag) {
        try (var batch = new PacketBatch(4, 2048)) {
            int first = append(batch, Transport.ACK);
            batch.strip(first, VxlanEncap.OVERHEAD);
            IpCheck.check(batch, first);
            var run = new HeaderRun();
            run.begin(batch, first);
            assertThat(run.goesOn(batch, append(batch, Transport.ACK))).isTrue();
            assertThat(run.goesOn(batch, append(batch, Transport.ACK | flag))).isFalse();
        }
    }
}
