package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.SctpPacket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests a host that relays packets between an external client and a server. */
class SctpRelayTest {
    private static final int MTU = 1450;
    private static final IpAddress CLIENT = IpAddress.parse("203.0.113.10");
    private static final IpAddress SERVER = IpAddress.parse("10.0.0.2");

    private final List<ByteBuffer> sent = new ArrayList<>();
    private final SctpRelay relay = new SctpRelay(
            List.of(IpAddress.parse("10.0.0.1"), IpAddress.parse("fd00::1")), MTU, new Random(132), this::keep);
    private final UdpFlow flow = Objects.requireNonNull(relay.openFrom(CLIENT, 4000, SERVER, 5001, () -> {}));

    private void keep(ByteBuffer packet) {
        sent.add(ByteBuffer.allocate(packet.remaining()).put(packet.duplicate()).flip());
    }

    /** Returns a DATA packet with the ports of the client's association. */
    private static ByteBuffer data(int bytes) {
        var packet = ByteBuffer.allocate(bytes);
        SctpPacket.lead(packet, 4000, 5000);
        return packet;
    }

    @Test
    void theServerReceivesThePacketFromTheClientsAddress() {
        assertThat(flow.send(data(100))).isTrue();
        IpPacket arrived = IpPacket.read(sent.getFirst());
        assertThat(arrived.source()).isEqualTo(CLIENT);
        assertThat(arrived.destination()).isEqualTo(SERVER);
        assertThat(arrived.protocol()).isEqualTo(IpProtocol.SCTP);
        assertThat(SctpPacket.isRight(arrived.payload())).isTrue();
        assertThat(SctpPacket.destinationPort(arrived.payload())).isEqualTo(5001);
    }

    @Test
    void packetsAboveTheMtuAreFragmented() {
        assertThat(flow.send(data(MTU - 20))).isTrue();
        assertThat(sent).hasSize(1);
        assertThat(flow.send(data(MTU - 19))).isTrue();
        assertThat(sent).hasSize(3).allMatch(packet -> packet.remaining() <= MTU);
    }

    /** The client uses IPv4, and its backend has only IPv6. */
    @Test
    void aPacketTooLongForIpv6IsDropped() {
        UdpFlow ipv6 = Objects.requireNonNull(relay.connect(IpAddress.parse("fd00::2"), 5001, () -> {}));
        assertThat(ipv6.send(data(65_535 - 40))).isTrue();
        sent.clear();
        assertThat(ipv6.send(data(65_535 - 20))).isFalse();
        assertThat(sent).isEmpty();
    }

    @Test
    void aFlowReceivesOnlyItsOwnReplies() {
        ByteBuffer answer = data(100);
        SctpPacket.lead(answer, 5001, 4000);
        take(answer);
        assertThat(ByteBuffer.wrap(Objects.requireNonNull(flow.poll()))).isEqualTo(answer);
        for (int length = 0; length < SctpPacket.LENGTH; length++) {
            take(answer.duplicate().limit(length));
        }
        SctpPacket.lead(answer, 5002, 4000);
        take(answer);
        assertThat(flow.poll()).isNull();
    }

    private void take(ByteBuffer sctp) {
        Memory packet = Memory.of(
                new IpPacket(SERVER, CLIENT, IpProtocol.SCTP, sctp).bytes().array());
        assertThat(IpHeader.version(packet, 0)).isEqualTo(4);
        relay.take(packet, packet.size());
    }
}
