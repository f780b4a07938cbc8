package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.testkit.Frames.macOf;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Checksum;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a device that advertises GSO support but rejects every GSO packet, as some Linux releases do. */
class RejectedGsoPacketsTest {
    private static final byte[] NOTHING = {};

    private final TwoNodes nodes = TwoNodes.inTheClear();
    private final Refusing device = new Refusing();

    @AfterEach
    void close() {
        nodes.close();
    }

    /** Returns the k-th of a flow's contiguous segments. */
    private static Transport segment(int k) {
        int sequence = 1_000_000 + k * 1001;
        int flags = k == 4 ? Transport.ACK | 0x08 : Transport.ACK;
        return Transport.tcp(1, 2, flags, NOTHING, payload(k == 4 ? 77 : 1001))
                .with(4, sequence >>> 24)
                .with(5, sequence >>> 16)
                .with(6, sequence >>> 8)
                .with(7, sequence);
    }

    /** Returns the packet with an IP identification that increases with k. */
    private static byte[] numbered(int k, byte[] packet) {
        ByteBuffer.wrap(packet).putShort(4, (short) (0x1234 + k)).putShort(10, (short) 0);
        int checksum = Checksum.of(Arrays.copyOf(packet, 20));
        return ByteBuffer.wrap(packet).putShort(10, (short) checksum).array();
    }

    private void arriveOneByOne(String from, String to, List<byte[]> packets) {
        nodes.west.table = nodes.west.table.with(
                edit -> edit.putRoute(new Vni(VNI), IpAddress.parse(to), new Route.Local(device, macOf(to))));
        for (byte[] packet : packets) {
            byte[] frame = Frames.ethernet(macOf(to), macOf(from), packet);
            nodes.westHost.deliver(nodes.eastHost.address(), Frames.vxlan(VNI, frame));
        }
        nodes.west.receive();
        assertThat(nodes.west.count(Counter.SEGMENTS_JOINED)).isEqualTo(packets.size());
        assertThat(device.refused).isOne();
        assertThat(device.taken).hasSameSizeAs(packets);
        for (int i = 0; i < packets.size(); i++) {
            assertThat(device.taken.get(i)).isEqualTo(packets.get(i));
        }
        assertThat(nodes.west.counters.drops()).isEmpty();
        assertThat(nodes.west.count(Counter.DEVICE_SENT_PACKETS)).isEqualTo(packets.size());
    }

    @Test
    void segmentsOfTcpArriveAsTheyWere() {
        arriveOneByOne(
                "10.0.0.3",
                "10.0.0.2",
                IntStream.range(0, 5)
                        .mapToObj(k -> numbered(
                                k,
                                Ipv4Packet.of("10.0.0.3", "10.0.0.2")
                                        .carrying(segment(k))
                                        .bytes()))
                        .toList());
    }

    @Test
    void datagramsArriveAsTheyWere() {
        arriveOneByOne(
                "fd00::3",
                "fd00::2",
                IntStream.range(0, 5)
                        .mapToObj(k -> Ipv6Packet.of("fd00::3", "fd00::2")
                                .carrying(Transport.udp(1, 2, payload(k == 4 ? 3 : 501)))
                                .bytes())
                        .toList());
    }

    private static final class Refusing extends EgressTest.Sink {
        private final List<byte[]> taken = new ArrayList<>();
        private int refused;

        Refusing() {
            super(true);
        }

        @Override
        public void send(PacketBatch batch, int from, int to) {
            for (int i = from; i < to; i++) {
                if (batch.isDropped(i) || batch.isPart(i)) {
                    continue;
                }
                if (batch.isSuperPacket(i)) {
                    refused++;
                    batch.drop(i, DropReason.DEVICE_REFUSED);
                } else {
                    var packet = new byte[batch.length(i)];
                    for (int k = 0; k < packet.length; k++) {
                        packet[k] = (byte) batch.memory().u8(batch.start(i) + k);
                    }
                    taken.add(packet);
                }
            }
        }
    }
}
