package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a refused endpoint does not affect the one that has its addresses. */
class RefusedAttachTest {
    private static final int PROTOCOL = 9;

    @Test
    void theHolderOfAReservationKeepsItsGateway() throws IOException, InterruptedException {
        try (var cluster = MemoryCluster.start()) {
            OverlayNetwork network = cluster.node("n1").network(NetworkSpec.named("backend"));
            String address =
                    network.reserveAddresses("slot", List.of()).getFirst().toString();
            var options =
                    EndpointOptions.DEFAULT.reservation("slot").gateway().egress(GatewayRules.DEFAULT.allow(List.of()));
            Endpoint holder = network.attach(EndpointSpec.named("holder").inMemory(), options);

            assertThatThrownBy(() -> network.attach(EndpointSpec.named("rival").inMemory(), options))
                    .isInstanceOf(RefusedException.class);

            // Only the gateway answers a blocked datagram with an ICMP error.
            byte[] blocked = Ipv4Packet.of(address, "192.0.2.1")
                    .carrying(Transport.udp(1, 9, new byte[1]))
                    .bytes();
            assertThat(holder.packets().write(ByteBuffer.wrap(blocked))).isTrue();
            var answer = ByteBuffer.allocate(1500);
            assertThat(holder.packets().read(answer, Duration.ofSeconds(10))).isPositive();
            assertThat(answer.get(PROTOCOL)).isEqualTo((byte) IpProtocol.ICMP);
        }
    }
}
