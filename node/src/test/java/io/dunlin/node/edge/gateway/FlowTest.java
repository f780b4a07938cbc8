package io.dunlin.node.edge.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.Memory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FlowTest {
    @ParameterizedTest
    @CsvSource({"10.0.0.2, 203.0.113.10, 10.0.0.3, 203.0.113.11, 20", "fd00::2, 2001:db8::10, fd01::2, 2001:db9::10, 40"
    })
    void knowsItsOwnDatagramsAlone(String client, String target, String otherClient, String otherTarget, int udp) {
        Flow flow = Flow.of(datagram(client, 40_000, target, 53), 0, udp);
        assertThat(flow).isEqualTo(new Flow(IpAddress.parse(client), 40_000, IpAddress.parse(target), 53));
        assertThat(flow.matches(datagram(client, 40_000, target, 53), 0, udp)).isTrue();
        assertThat(flow.matches(datagram(otherClient, 40_000, target, 53), 0, udp))
                .isFalse();
        assertThat(flow.matches(datagram(client, 40_001, target, 53), 0, udp)).isFalse();
        assertThat(flow.matches(datagram(client, 40_000, otherTarget, 53), 0, udp))
                .isFalse();
        assertThat(flow.matches(datagram(client, 40_000, target, 54), 0, udp)).isFalse();
    }

    private static Memory datagram(String from, int port, String to, int targetPort) {
        var packet = IpPacket.udp(IpAddress.parse(from), port, IpAddress.parse(to), targetPort, new byte[1]);
        return Memory.of(packet.bytes().array());
    }
}
