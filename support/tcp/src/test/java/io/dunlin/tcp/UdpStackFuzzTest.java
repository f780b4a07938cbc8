package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Fuzzes the payload of UDP and ICMP packets. Each gets at most one reply, and the queued data is bounded. */
class UdpStackFuzzTest {
    private static final IpAddress HOST = IpAddress.parse("10.0.0.1");
    private static final IpAddress PEER = IpAddress.parse("10.0.0.2");
    private static final int PORT = 0x3535;
    private static final int[] PROTOCOLS = {IpProtocol.UDP, IpProtocol.ICMP};
    private static final int MOST_PAYLOAD = 1400;

    @FuzzTest
    void survivesAnyPayload(byte[] data) {
        var stack = new Attacked();
        for (int protocol : PROTOCOLS) {
            stack.take(protocol, data);
        }
    }

    @Test
    void survivesThousandsOfRandomOnesAndKeepsFew() {
        var random = new Random(25);
        var stack = new Attacked();
        for (int i = 0; i < 50_000; i++) {
            var data = new byte[random.nextInt(MOST_PAYLOAD)];
            random.nextBytes(data);
            if (data.length > 5) { // Address most packets to the open port, with a correct length field.
                data[2] = 0x35;
                data[3] = 0x35;
                data[4] = (byte) (data.length >> 8);
                data[5] = (byte) data.length;
            }
            stack.take(PROTOCOLS[i % PROTOCOLS.length], data);
        }
        int kept = 0;
        for (var next = stack.port.poll(); next != null; next = stack.port.poll()) {
            kept += next.data().remaining();
        }
        assertThat(kept).isBetween(1, 212_992);
    }

    private static final class Attacked {
        private final UdpStack udp = new UdpStack(List.of(HOST), 1500, new Random(1), this::hear);
        private final UdpPort port = Objects.requireNonNull(udp.open(null, PORT, () -> {}));
        private int answers;

        private void hear(Memory packet, int bytes) {
            answers++;
            assertThat(bytes).isLessThanOrEqualTo(576);
            assertThat(Transport.headerOffset(Memory.of(packet.toArray(0, bytes)), bytes))
                    .isEqualTo(20);
            assertThat(IpHeader.destination(packet, 0)).isEqualTo(PEER);
        }

        void take(int protocol, byte[] data) {
            if (data.length > MOST_PAYLOAD) {
                return;
            }
            answers = 0;
            ByteBuffer packet = new IpPacket(PEER, HOST, protocol, ByteBuffer.wrap(data)).bytes();
            udp.take(Memory.of(packet.array()), packet.remaining(), 1);
            assertThat(answers).isLessThanOrEqualTo(protocol == IpProtocol.UDP ? 1 : 0);
        }
    }
}
