package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that datagrams are fragmented for the path MTU that ICMP errors report. */
class UdpPathsTest {
    private static final int MTU = 1450;

    private final List<byte[]> sent = new ArrayList<>();
    private final UdpStack stack = new UdpStack(
            List.of(IpAddress.parse("10.0.0.1"), IpAddress.parse("fd00::1")),
            MTU,
            new Random(1),
            (packet, bytes) -> sent.add(packet.toArray(0, bytes)));
    private final UdpPort port = Objects.requireNonNull(stack.open(null, 53, () -> {}));

    private int largestFragmentTo(IpAddress address) {
        sent.clear();
        assertThat(port.send(address, 53, new byte[8000])).isTrue();
        return sent.stream().mapToInt(fragment -> fragment.length).max().orElseThrow();
    }

    /** Delivers an ICMP error that quotes the first fragment of the last datagram. */
    private void reportMtu(IpAddress from, IpAddress own, int mtu) {
        boolean isIpv4 = own.isIpv4();
        ByteBuffer error = ByteBuffer.allocate(IcmpHeader.LENGTH + 100)
                .put((byte) (isIpv4 ? IcmpHeader.UNREACHABLE : IcmpHeader.V6_TOO_BIG))
                .put((byte) (isIpv4 ? IcmpHeader.FRAGMENTATION_NEEDED : 0))
                .putShort((short) 0)
                .putInt(mtu)
                .put(sent.getFirst(), 0, 100)
                .flip();
        Memory packet = Memory.of(new IpPacket(from, own, isIpv4 ? IpProtocol.ICMP : IpProtocol.ICMPV6, error)
                .bytes()
                .array());
        stack.take(packet, packet.size(), 0);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0., 1300, 1300",
        "10.0.0., 68, 552",
        "10.0.0., 9000, 1450",
        "fd00::, 1300, 1300",
        "fd00::, 68, 1280"
    })
    void anErrorLowersTheFragmentSizeForOneDestinationForTenMinutes(String prefix, int reported, int expected) {
        IpAddress target = IpAddress.parse(prefix + 2);
        assertThat(largestFragmentTo(target)).isBetween(MTU - 7, MTU);

        reportMtu(target, IpAddress.parse(prefix + 1), reported);

        assertThat(largestFragmentTo(target)).isBetween(expected - 7, expected);
        assertThat(largestFragmentTo(IpAddress.parse(prefix + 3))).isBetween(MTU - 7, MTU);
        stack.take(Memory.of(new byte[1]), 1, TimeUnit.MINUTES.toNanos(11));
        assertThat(largestFragmentTo(target)).isBetween(MTU - 7, MTU);
    }

    @Test
    void theOldestDestinationIsEvictedWhenThereAreTooMany() {
        var paths = new UdpPaths(MTU, new Random(1));
        for (int i = 0; i < 2000; i++) {
            paths.learn(IpAddress.ofIpv4(i), 1300, i);
        }
        assertThat(paths.to(IpAddress.ofIpv4(0)).mtu()).isEqualTo(MTU);
        assertThat(paths.to(IpAddress.ofIpv4(1999)).mtu()).isEqualTo(1300);
    }
}
