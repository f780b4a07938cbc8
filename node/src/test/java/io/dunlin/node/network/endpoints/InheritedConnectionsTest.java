package io.dunlin.node.network.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.state.services.KernelSocket;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InheritedConnectionsTest {
    private static final int ESTABLISHED = 1;
    private static final IpAddress ANY = IpAddress.parse("0.0.0.0");
    private static final IpAddress OWN = IpAddress.parse("10.0.0.2");
    private static final IpAddress NEIGHBOR = IpAddress.parse("10.0.0.3");
    private static final IpAddress OUTSIDE = IpAddress.parse("203.0.113.1");

    private long seconds;

    private List<String> probesUntil(long detachedAt) {
        var sockets = List.of(
                new KernelSocket(ANY, 80, ANY, 0, KernelSocket.LISTEN),
                new KernelSocket(OWN, 80, OUTSIDE, 5000, ESTABLISHED),
                new KernelSocket(OWN, 1001, OUTSIDE, 443, ESTABLISHED),
                new KernelSocket(OWN, 1002, NEIGHBOR, 443, ESTABLISHED),
                new KernelSocket(OWN, 1003, OUTSIDE, 443, KernelSocket.TIME_WAIT),
                new KernelSocket(OWN, 1005, OUTSIDE, 443, KernelSocket.SYN_SENT),
                new KernelSocket(IpAddress.parse("10.1.0.2"), 1004, OUTSIDE, 443, ESTABLISHED));
        var probes = new ArrayList<String>();
        InheritedConnections.probe(
                () -> new InheritedConnections(sockets, List.of(OWN)),
                time -> {
                    seconds += time.toSeconds();
                    return seconds < detachedAt;
                },
                OUTSIDE::equals,
                packet -> probes.add(seconds + " s: "
                        + IpPacket.read(ByteBuffer.wrap(packet)).payload().getShort(2)));
        return probes;
    }

    @Test
    void connectionsThatMayHaveSurvivedAreProbedLast() {
        assertThat(probesUntil(1000))
                .containsExactly("2 s: 1001", "15 s: 1001", "90 s: 80", "90 s: 1001", "90 s: 1002");
    }

    @Test
    void aDetachedEndpointGetsNoMoreProbes() {
        assertThat(probesUntil(10)).containsExactly("2 s: 1001");
    }
}
