package io.dunlin.node.edge.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.Problem;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramSocket;
import java.time.Duration;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

class GatewayLimitsTest {
    private static final IpAddress WORKLOAD = IpAddress.parse("10.0.0.2");
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");

    private long now;
    private final Limits limits = new Limits(() -> now);
    private final GatewayClient client = new GatewayClient(new GatewayLimits(limits, 1, 1, 0), WORKLOAD);

    private void repeat(IntConsumer round) {
        for (int i = 1; i <= 20; i++) {
            now += Duration.ofSeconds(2).toNanos();
            round.accept(i);
        }
    }

    @Test
    void refusedConnectionsAreAProblemThatNamesTheEndpoint() {
        repeat(_ -> {
            assertThat(client.tryAcquireConnection()).isTrue();
            client.releaseConnection();
        });
        assertThat(limits.problems()).isEmpty();

        repeat(round -> assertThat(client.tryAcquireConnection()).isEqualTo(round == 1));
        assertThat(limits.problems()).extracting(Problem::subject).containsExactly("gateway connections");
        assertThat(limits.problems().getFirst().detail()).contains("10.0.0.2");
    }

    @Test
    void droppedPingsAreAProblem() {
        var pings = new Pings((_, _) -> null);
        repeat(_ -> pings.forward(client, WORKLOAD, LOOPBACK, new byte[8], _ -> {}));
        assertThat(limits.problems()).extracting(Problem::subject).containsExactly("gateway pings");
    }

    @Test
    void evictedUdpFlowsAreAProblemOnlyIfTheyAreInUse() throws IOException {
        var sockets = new HostSockets(() -> now, new ErrorLog("test"));
        var budget = BufferBudget.ofHeap();
        try (var target = new DatagramSocket(0, LOOPBACK.toInetAddress())) {
            IntConsumer sendFrom = port -> UdpFlow.send(
                    sockets,
                    budget,
                    client,
                    new Flow(WORKLOAD, port, LOOPBACK, target.getLocalPort()),
                    new byte[1],
                    _ -> {});
            repeat(sendFrom);
            assertThat(limits.problems()).isEmpty();

            repeat(round -> {
                sendFrom.accept(100);
                sendFrom.accept(round);
            });
            assertThat(limits.problems()).extracting(Problem::subject).containsExactly("gateway UDP flows");
        } finally {
            sockets.closeAll();
        }
    }
}
