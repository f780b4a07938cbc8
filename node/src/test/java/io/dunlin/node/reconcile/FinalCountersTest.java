package io.dunlin.node.reconcile;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.MemoryCluster;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.io.Traffic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class FinalCountersTest {
    private static Endpoint attach(OverlayNetwork network, String name, String address) throws IOException {
        return network.attach(EndpointSpec.named(name).address(address).inMemory());
    }

    private static void send(Endpoint from, int bytes) {
        byte[] packet = Ipv4Packet.of("10.0.0.2", "10.0.0.3")
                .carrying(Transport.udp(1, 9, new byte[bytes - 28]))
                .bytes();
        assertThat(from.packets().write(ByteBuffer.wrap(packet))).isTrue();
        await(() -> from.traffic().sentBytes() == bytes);
    }

    @Test
    void anEndpointsTotalCoversAllItsAttachmentsAndEachIsLoggedOnce() throws IOException {
        var log = new ArrayList<String>();
        try (var cluster = MemoryCluster.start()) {
            OverlayNetwork network = cluster.node("n1")
                    .network(NetworkSpec.named("job").vni(4096).subnet("10.0.0.0/24"));
            var _ = attach(network, "server", "10.0.0.3");
            var counters = new FinalCounters(network, log::add);

            Endpoint first = attach(network, "box", "10.0.0.2");
            var handle = counters.counting(first, first::close);
            send(first, 100);
            handle.close();
            Supplier<Traffic> total = counters.of("box");
            assertThat(total.get().sentBytes()).isEqualTo(100);

            Endpoint second = attach(network, "box", "10.0.0.2");
            var _ = counters.counting(second, second::close);
            send(second, 200);
            network.close();
            counters.onNetworkClosed();

            assertThat(total.get().sentBytes()).isEqualTo(300);
            assertThat(log)
                    .containsExactly(
                            "endpoint box of network job " + first.traffic(),
                            "endpoint box of network job " + second.traffic(),
                            "network job " + network.traffic());
        }
    }
}
