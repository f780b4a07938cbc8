package io.dunlin.node;

import static io.dunlin.node.ServiceNodes.BACKEND;
import static io.dunlin.node.ServiceNodes.attach;
import static io.dunlin.node.ServiceNodes.awaitBackends;
import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.Backend;
import io.dunlin.lb.FlowTable;
import io.dunlin.lb.ServicePort;
import io.dunlin.node.assembly.NodeAssembly;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how flows are distributed over backends on several nodes, and where they go when a backend stops. */
@Timeout(120)
@Tag("slow")
class ServiceFlowsTest {
    private static final Duration THIRTY_SECONDS = Duration.ofSeconds(30);

    private final ServiceNodes nodes = new ServiceNodes();

    private static byte[] udp(IpAddress from, IpAddress to, int port) {
        return Ipv4Packet.of(from.toString(), to.toString())
                .carrying(Transport.udp(port, 53, payload(10)))
                .bytes();
    }

    private static int read(Endpoint endpoint) {
        int packets = 0;
        for (var into = ByteBuffer.allocate(2048); endpoint.packets().read(into.clear()) > 0; packets++) {
            assertThat(into.position()).isEqualTo(38);
        }
        return packets;
    }

    @Test
    void threeBackendsOnThreeNodesGetAThousandOfThreeThousandFlowsEach() throws IOException {
        try (var one = nodes.start("127.0.15.1");
                var two = nodes.start("127.0.15.2");
                var three = nodes.start("127.0.15.3")) {
            var onOne = one.network(BACKEND);
            var web = onOne.service(ServiceSpec.named("web").port(ServicePort.udp(53)));
            var backends = List.of(
                    attach(onOne, "web.1"),
                    attach(two.network(BACKEND), "web.2"),
                    attach(three.network(BACKEND), "web.3"));
            var clients = List.of(
                    onOne.attach(EndpointSpec.named("a").inMemory()),
                    onOne.attach(EndpointSpec.named("b").inMemory()));
            awaitBackends(onOne, "web.1", "web.2", "web.3");
            await(() -> one.cluster().orElseThrow().endpoints() == 2
                    && two.cluster().orElseThrow().endpoints() == 4
                    && three.cluster().orElseThrow().endpoints() == 4);
            var got = new int[3];
            for (int flow = 0; flow < 3000; flow++) {
                Endpoint client = clients.get(flow % 7 == 0 ? 0 : 1);
                byte[] packet =
                        udp(client.spec().addresses().getFirst(), web.vips().getFirst(), 1000 + flow);
                assertThat(client.packets().write(ByteBuffer.wrap(packet))).isTrue();
                int sent = flow + 1;
                if (sent % 30 == 0) { // avoid overflowing a queue
                    await(() -> {
                        for (int i = 0; i < got.length; i++) {
                            got[i] += read(backends.get(i));
                        }
                        return got[0] + got[1] + got[2] == sent;
                    });
                }
            }
            assertThat(got).containsExactly(1000, 1000, 1000);
            assertThat(one.stats().drops()).isEmpty();
        }
    }

    @Test
    void countsEvictedFlows() throws IOException {
        try (var node = nodes.start("127.0.15.1", FlowTable.MIN_CAPACITY)) {
            var network = node.network(BACKEND);
            attach(network, "web.1"); // this backend never replies
            var web = network.service(ServiceSpec.named("web").port(ServicePort.udp(53)));
            var client = network.attach(EndpointSpec.named("a").inMemory());
            awaitBackends(network, "web.1");
            IpAddress from = client.spec().addresses().getFirst();
            int sent = 6000;
            for (int flow = 0; flow < sent; flow++) {
                byte[] packet = udp(from, web.vips().getFirst(), 1000 + flow);
                await(() -> client.packets().write(ByteBuffer.wrap(packet)));
            }
            // 64 shards, each holding 1/64 of the flows plus six standard deviations, plus 1/16 of that
            int held = 64 * 42;
            await(() -> node.stats().counters().getOrDefault(Counter.FLOWS_EVICTED_OPENING, 0L) >= sent - held);
            assertThat(node.stats().counters().get(Counter.FLOWS_EVICTED_OPENING))
                    .isLessThanOrEqualTo(sent - FlowTable.MIN_CAPACITY);
            assertThat(node.stats().counters())
                    .containsEntry(Counter.FLOWS_EVICTED, 0L)
                    .containsEntry(Counter.FLOW_MEMORY_REFUSED, 0L);
        }
    }

    @Test
    void flowsOfANodeThatFallsSilentGoToAnotherBackendAfterTheGracePeriod() throws IOException {
        try (var one = nodes.start("127.0.15.1");
                var two = nodes.start("127.0.15.2")) {
            var onOne = one.network(BACKEND);
            var web = onOne.service(ServiceSpec.named("web").port(ServicePort.udp(53)));
            var there = attach(two.network(BACKEND), "web.2");
            var client = onOne.attach(EndpointSpec.named("a").inMemory());
            awaitBackends(onOne, "web.2");
            await(() -> two.cluster().orElseThrow().endpoints() == 1);
            byte[] packet = udp(client.spec().addresses().getFirst(), web.vips().getFirst(), 1000);
            client.packets().write(ByteBuffer.wrap(packet));
            await(() -> read(there) == 1);
            var here = attach(onOne, "web.1");
            client.packets().write(ByteBuffer.wrap(packet));
            await(() -> read(there) == 1);
            NodeAssembly parts = one.parts();
            synchronized (parts.lock) {
                parts.services.suspected().setGracePeriod(() -> Duration.ofMillis(100));
            }
            two.parts().membership.member().orElseThrow().simulateCrash();
            await(() -> parts
                    .networks
                    .find(onOne.vni().value())
                    .orElseThrow()
                    .catalog()
                    .forwardingStatus("web")
                    .orElseThrow()
                    .backends()
                    .stream()
                    .anyMatch(backend -> backend.state() == Backend.State.UNHEALTHY));
            client.packets().write(ByteBuffer.wrap(packet));
            await(() -> read(here) == 1);
        }
    }

    @Test
    void aDrainPropagatesStopsNewFlowsAndKeepsExistingOnes() throws Exception {
        try (var one = nodes.start("127.0.15.1");
                var two = nodes.start("127.0.15.2")) {
            var onOne = one.network(BACKEND);
            var onTwo = two.network(BACKEND);
            var web = onOne.service(ServiceSpec.named("web").port(ServicePort.udp(53)));
            var there = attach(onTwo, "web.2");
            var client = onOne.attach(EndpointSpec.named("a").inMemory());
            awaitBackends(onOne, "web.2");
            await(() -> two.cluster().orElseThrow().endpoints() == 1);
            IpAddress from = client.spec().addresses().getFirst();
            byte[] old = udp(from, web.vips().getFirst(), 1000);
            client.packets().write(ByteBuffer.wrap(old));
            await(() -> read(there) == 1);
            assertThatThrownBy(() -> onOne.services().drain("web.2", THIRTY_SECONDS))
                    .hasMessage("network \"backend\" has no endpoint \"web.2\" on node \"n1\":"
                            + " it is on node \"n2\": send the request to that node");
            assertThatThrownBy(() -> onOne.services().drain("a", THIRTY_SECONDS))
                    .hasMessage("endpoint \"a\" is not a backend of any service");
            var seen = new LinkedBlockingQueue<ServiceStatus>();
            try (var _ = onOne.services().watch((_, now) -> seen.add(now.orElseThrow()))) {
                onTwo.services().drain("web.2", THIRTY_SECONDS);
                var backend = Objects.requireNonNull(seen.poll(30, TimeUnit.SECONDS))
                        .backends()
                        .getFirst();
                assertThat(backend.state()).isEqualTo(Backend.State.DRAINING);
                assertThat(backend.flows()).isOne();
            }
            client.packets().write(ByteBuffer.wrap(old));
            await(() -> read(there) == 1);
            client.packets().write(ByteBuffer.wrap(udp(from, web.vips().getFirst(), 1001)));
            await(() -> one.stats().drops().getOrDefault(DropReason.SERVICE_UNAVAILABLE, 0L) == 1);
            onTwo.services().drain("web.2", Duration.ZERO);
            await(() -> onOne.services()
                            .status("web")
                            .orElseThrow()
                            .backends()
                            .getFirst()
                            .flows()
                    == 0);
            onTwo.services().resume("web.2");
            awaitBackends(onOne, "web.2");
            client.packets().write(ByteBuffer.wrap(old));
            await(() -> read(there) == 1);
        }
    }
}
