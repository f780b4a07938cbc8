package io.dunlin.node.edge.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.GatewayRules;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.mesh.PublishedSenders;
import io.dunlin.node.edge.shares.NetworkShares;
import io.dunlin.node.edge.shares.SharedResources;
import io.dunlin.node.platform.Platform;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.internal.Fragmenter;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UdpFlowTest {
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");
    private static final IpAddress WORKLOAD = IpAddress.parse("10.0.0.2");
    private static final int MTU = 1450;

    private HostSockets sockets;
    private DatagramSocket server;
    private Dialer dialer;

    /** The parts of a network's gateway that a UDP flow uses. */
    private final class Network implements AutoCloseable {
        private final NetworkShares shares = SharedResources.alone("test", BufferBudget.ofHeap());
        private final MemoryDevice queue = new MemoryDevice("test", MTU);
        private final WorkloadOutput output = new WorkloadOutput(queue, new Fragmenter(MTU, 0), () -> false);

        Network(Signal onReply) {
            queue.signalTo(onReply);
        }

        GatewayClient endpoint() {
            return new GatewayClient(
                    new GatewayLimits(Limits.unreported(), shares),
                    WORKLOAD,
                    new NextHops("app", List::of, _ -> false),
                    false,
                    List.of());
        }

        /** Opens a flow, and returns the address from which the server has got its request. */
        SocketAddress call(GatewayClient endpoint, int port) throws IOException {
            var flow = new Flow(WORKLOAD, port, LOOPBACK, server.getLocalPort());
            sockets.execute(() -> UdpFlow.send(
                    sockets, shares.buffers(), dialer, new PublishedSenders(), endpoint, flow, new byte[1], output));
            var request = new DatagramPacket(new byte[1], 1);
            server.receive(request);
            return request.getSocketAddress();
        }

        @Override
        public void close() {
            sockets.close(); // Nothing may write to a closed queue.
            queue.close();
        }
    }

    @BeforeEach
    void start() throws IOException {
        sockets = HostSockets.start("test", HostSockets.NamespaceRunner.CURRENT, () -> 0, new ErrorLog("test"));
        server = new DatagramSocket(0, LOOPBACK.toInetAddress());
        Platform platform = Platform.portable("");
        GatewayRules rules = GatewayRules.DEFAULT.openHostPort(server.getLocalPort());
        dialer = new Dialer(platform, new HostAccess(platform, rules, (_, _, _) -> false, () -> 0), new Random(1));
    }

    @AfterEach
    void stop() {
        sockets.close();
        server.close();
    }

    private void reply(SocketAddress to, byte[] data) throws IOException {
        server.send(new DatagramPacket(data, data.length, to));
    }

    @Test
    void aBurstAfterASingleReplyArrivesWholeAndInOrder() throws Exception {
        var packets = new Semaphore(0);
        try (var network = new Network(packets::release);
                var batch = new PacketBatch(64, 65_535, 192, 1 << 20)) {
            SocketAddress flow = network.call(network.endpoint(), 4000);
            var expected = new ArrayList<ByteBuffer>();
            var fragmenter = new Fragmenter(MTU, 0);
            var random = new Random(1);
            for (int size : new int[] {1, 0, 2, 3, 100, 101, MTU - 29, MTU - 28, MTU - 27, 3000, 0, 7}) {
                var data = new byte[size];
                random.nextBytes(data);
                reply(flow, data);
                fragmenter.cut(IpPacket.udp(LOOPBACK, server.getLocalPort(), WORKLOAD, 4000, data), expected::add);
                if (size == 1) {
                    packets.acquire();
                }
            }
            packets.acquire(expected.size() - 1);

            var arrived = new ArrayList<ByteBuffer>();
            for (int i = 0, count = network.queue.receive(batch); i < count; i++) {
                arrived.add(ByteBuffer.wrap(batch.memory().toArray(batch.start(i), batch.length(i))));
            }
            assertThat(arrived).isEqualTo(expected);
        }
    }

    @Test
    void theRepliesToATenantWithTwentyEndpointsDelayAnotherNetworkOnlyByAFewTurns() throws Exception {
        var ofTenant = new Semaphore(0);
        var ahead = new CompletableFuture<Integer>();
        try (var tenant = new Network(ofTenant::release);
                var other = new Network(() -> ahead.complete(ofTenant.availablePermits()))) {
            var flows = new ArrayList<SocketAddress>();
            for (int i = 0; i < 20; i++) {
                GatewayClient endpoint = tenant.endpoint();
                for (int port = 1; port <= 40; port++) {
                    flows.add(tenant.call(endpoint, port));
                }
            }
            flows.add(other.call(other.endpoint(), 1));

            var _ = sockets.call(
                    () -> { // The loop finds all replies at once, with the other network's last.
                        for (SocketAddress flow : flows) {
                            reply(flow, new byte[1]);
                        }
                        return true;
                    });

            assertThat(ahead.get()).isLessThanOrEqualTo(200);
            ofTenant.acquire(flows.size() - 1);
        }
    }
}
