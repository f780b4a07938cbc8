package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The packets that a UDP stack sends for groups and broadcasts, and its reaction to a filter's refusal. */
class UdpMulticastTest {
    private static final IpAddress GROUP = IpAddress.parse("239.1.2.3");
    private static final IpAddress BROADCAST = IpAddress.parse("10.0.0.255");
    private static final int PORT = 5000;

    private final Side sender = new Side("10.0.0.2", "fd00::2");
    private final Side receiver = new Side("10.0.0.3", "fd00::3");

    private static final class Side {
        final List<byte[]> sent = new ArrayList<>();
        final List<byte[]> looped = new ArrayList<>();
        final UdpStack stack;

        Side(String ipv4, String ipv6) {
            stack = new UdpStack(
                    List.of(IpAddress.parse(ipv4), IpAddress.parse(ipv6)),
                    1400,
                    new Random(1),
                    (packet, bytes) -> sent.add(packet.toArray(0, bytes)));
            stack.enableMulticast(
                    GroupAddresses.withBroadcasts(List.of(BROADCAST)),
                    (packet, bytes) -> looped.add(packet.toArray(0, bytes)));
        }

        UdpPort open() {
            return Objects.requireNonNull(stack.bind(null, PORT, true, () -> {}));
        }

        void take(byte[] packet) {
            stack.take(Memory.of(packet), packet.length, 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"239.1.2.3, 0", "ff05::1:3, 0", "10.0.0.255, 0", "255.255.255.255, 0", "10.0.0.3, 1"})
    void onlyUnicastToAClosedPortIsAnswered(String destination, int answers) {
        sender.open().send(IpAddress.parse(destination), PORT, new byte[1]);
        receiver.take(sender.sent.getFirst());
        assertThat(receiver.sent).hasSize(answers);
    }

    @Test
    void multicastHasATimeToLiveOfOneAndBroadcastTheUsualOne() {
        UdpPort port = sender.open();
        port.send(GROUP, PORT, new byte[1]);
        port.send(BROADCAST, PORT, new byte[1]);
        assertThat(sender.sent)
                .map(packet -> Ipv4Header.ttl(Memory.of(packet), 0))
                .containsExactly(1, 64);
    }

    @Test
    void anInterfaceLocalGroupStaysInTheStack() {
        sender.open().send(IpAddress.parse("ff01::5"), PORT, new byte[1]);
        assertThat(sender.sent).isEmpty();
        assertThat(sender.looped).hasSize(1);
    }

    @Test
    void aStackWithoutMulticastIgnoresBroadcasts() {
        UdpPort port = receiver.open();
        sender.open().send(BROADCAST, PORT, new byte[1]);
        receiver.take(sender.sent.getFirst());
        assertThat(port.poll()).isNotNull();

        receiver.stack.enableMulticast(GroupAddresses.NONE, (_, _) -> {});
        receiver.take(sender.sent.getFirst());
        assertThat(port.poll()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.3, 3, 13, true", "10.0.0.3, 3, 1, false", "fd00::3, 1, 1, true", "fd00::3, 3, 1, false"})
    void aProhibitedDatagramIsReportedLikeAClosedPort(String address, byte type, byte code, boolean isRefusal) {
        IpAddress peer = IpAddress.parse(address);
        UdpPort port = sender.open();
        port.connect(peer, PORT);
        port.send(peer, PORT, new byte[1]);
        byte[] original = sender.sent.getFirst();
        ByteBuffer error = ByteBuffer.allocate(8 + original.length)
                .put(0, type)
                .put(1, code)
                .put(8, original);

        IpAddress local = Objects.requireNonNull(port.source(peer));
        ByteBuffer packet =
                new IpPacket(peer, local, peer.isIpv4() ? IpProtocol.ICMP : IpProtocol.ICMPV6, error).bytes();
        var bytes = new byte[packet.remaining()];
        packet.get(bytes);
        sender.take(bytes);

        assertThat(port.takeRefusal()).isEqualTo(isRefusal);
    }
}
