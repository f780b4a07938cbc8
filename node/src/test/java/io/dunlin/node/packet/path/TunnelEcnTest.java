package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.testkit.Frames.macOf;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Checksum;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.SimulatedUnderlay;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests ECN handling according to RFC 6040, with the outer ECN field controlled by the test. */
class TunnelEcnTest {
    private final SimulatedUnderlay underlay = new SimulatedUnderlay(1);
    private final SimulatedUnderlay.Host host = underlay.host("192.0.2.1");
    private final SimulatedUnderlay.Host peer = underlay.host("192.0.2.2");
    private final Marking socket = new Marking();
    private final PathFixture node = new PathFixture(socket, 9000)
            .network(VNI, 1450)
            .local(VNI, "web", "10.0.0.2", "fd00::2")
            .remote(VNI, "192.0.2.2", "10.0.0.3", "fd00::3");

    @AfterEach
    void close() {
        node.close();
    }

    private static byte[] packet(boolean ipv4, boolean inward, int ecn) {
        var carried = Transport.udp(1, 2, payload(100));
        String here = ipv4 ? "10.0.0.2" : "fd00::2";
        String there = ipv4 ? "10.0.0.3" : "fd00::3";
        String from = inward ? there : here;
        String to = inward ? here : there;
        if (!ipv4) {
            byte[] packet = Ipv6Packet.of(from, to).carrying(carried).bytes();
            packet[1] = (byte) (ecn << 4);
            return packet;
        }
        byte[] packet = Ipv4Packet.of(from, to).carrying(carried).bytes();
        packet[1] = (byte) ecn;
        ByteBuffer.wrap(packet).putShort(10, (short) 0);
        int checksum = Checksum.of(Arrays.copyOf(packet, 20));
        return ByteBuffer.wrap(packet).putShort(10, (short) checksum).array();
    }

    @Test
    void leavesWithTheFieldOfTheInnerHeader() {
        for (int ecn = 0; ecn < 4; ecn++) {
            node.send("web", VNI, packet(true, false, ecn));
            node.send("web", VNI, packet(false, false, ecn));
        }
        assertThat(socket.sent).containsExactly(0, 0, 1, 1, 2, 2, 3, 3);
    }

    /** The table of RFC 6040 section 4.2: 1 is ECT(1), 2 is ECT(0), 3 is CE. */
    @ParameterizedTest
    @CsvSource({
        "0, 0, 0", "0, 2, 0", "0, 1, 0", "0, 3, -1",
        "2, 0, 2", "2, 2, 2", "2, 1, 1", "2, 3, 3",
        "1, 0, 1", "1, 2, 1", "1, 1, 1", "1, 3, 3",
        "3, 0, 3", "3, 2, 3", "3, 1, 3", "3, 3, 3"
    })
    void arrivesWithBothFieldsInOne(int inner, int outer, int result) {
        socket.mark = outer;
        for (int i = 0; i < 2; i++) { // the second packet continues the first one's run
            for (boolean ipv4 : new boolean[] {true, false}) {
                byte[] frame = Frames.ethernet(
                        macOf(ipv4 ? "10.0.0.2" : "fd00::2"),
                        macOf(ipv4 ? "10.0.0.3" : "fd00::3"),
                        packet(ipv4, true, inner));
                host.deliver(peer.address(), Frames.vxlan(VNI, frame));
                host.deliver(peer.address(), Frames.vxlan(VNI, frame));
            }
        }
        node.receive();
        List<byte[]> arrived = node.arrived("web");
        if (result < 0) {
            assertThat(arrived).isEmpty();
            assertThat(node.counters.drops()).isEqualTo(Map.of(DropReason.CONGESTED, 8L));
            return;
        }
        assertThat(arrived).hasSize(8);
        for (int i = 0; i < 8; i++) {
            assertThat(arrived.get(i)).isEqualTo(packet(i / 2 % 2 == 0, true, result));
        }
    }

    /** A socket that sets the outer ECN field of every received packet, as a router would. */
    private final class Marking implements UdpBatchSocket {
        private int mark;
        private final List<Integer> sent = new ArrayList<>();

        @Override
        public int receive(PacketBatch batch) throws IOException {
            int received = host.receive(batch);
            for (int i = 0; i < batch.count(); i++) {
                batch.setEcn(i, mark);
            }
            return received;
        }

        @Override
        public void send(PacketBatch batch, int from, int to) {
            for (int i = from; i < to; i++) {
                sent.add(batch.ecn(i));
            }
        }

        @Override
        public InetSocketAddress localAddress() {
            return host.localAddress();
        }

        @Override
        public String kind() {
            return "marking";
        }

        @Override
        public int descriptor() {
            return NO_DESCRIPTOR;
        }

        @Override
        public boolean isReady() {
            return host.isReady();
        }

        @Override
        public void signalTo(Signal signal) {}

        @Override
        public void close() {}
    }
}
