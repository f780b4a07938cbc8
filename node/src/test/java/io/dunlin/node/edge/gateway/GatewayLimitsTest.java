package io.dunlin.node.edge.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.GatewayRules;
import io.dunlin.node.Problem;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.mesh.PublishedSenders;
import io.dunlin.node.edge.shares.NetworkShares;
import io.dunlin.node.edge.shares.SharedResources;
import io.dunlin.node.platform.KernelRoute;
import io.dunlin.node.platform.Platform;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.Fragmenter;
import java.io.IOException;
import java.net.DatagramSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayLimitsTest {
    private static final IpAddress WORKLOAD = IpAddress.parse("10.0.0.2");
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");
    private static final NextHops NO_ROUTES = new NextHops("app", List::of, _ -> false);

    private long now;
    private final Limits limits = new Limits(() -> now);

    private final NetworkShares shares = SharedResources.alone("backend", BufferBudget.ofHeap());

    private void repeat(IntConsumer round) {
        for (int i = 1; i <= 20; i++) {
            now += Duration.ofSeconds(2).toNanos();
            round.accept(i);
        }
    }

    private GatewayClient client(int maxConnections, NextHops nextHops) {
        return new GatewayClient(
                new GatewayLimits(limits, shares, maxConnections, 1, 1), WORKLOAD, nextHops, false, List.of());
    }

    @Test
    void refusedConnectionsAreAProblemThatNamesTheEndpoint() {
        repeat(_ -> assertThat(client(1, NO_ROUTES).admitsConnection()).isTrue());
        assertThat(limits.problems()).isEmpty();

        repeat(_ -> assertThat(client(0, NO_ROUTES).admitsConnection()).isFalse());

        assertThat(limits.problems()).extracting(Problem::subject).containsExactly("gateway connections");
        assertThat(limits.problems().getFirst().detail()).contains("10.0.0.2 in network \"backend\"");
    }

    @Test
    void onlyWhatAWorkloadRoutesThroughAnEndpointIsRefusedAndAProblem() {
        IpAddress vpn = IpAddress.parse("10.0.0.5");
        IpAddress gateway = IpAddress.parse("10.0.0.1");
        var routes = new ArrayList<>(List.of(
                new KernelRoute(Cidr.parse("0.0.0.0/0"), gateway, 0, "eth0"),
                new KernelRoute(Cidr.parse("::/0"), vpn, 0, "eth0"),
                new KernelRoute(Cidr.parse("172.30.0.0/16"), vpn, 5, "eth0"),
                new KernelRoute(Cidr.parse("172.30.0.0/16"), gateway, 6, "eth0"),
                new KernelRoute(Cidr.parse("172.30.1.0/24"), gateway, 9, "eth0")));
        GatewayClient client = client(1, new NextHops("app", () -> List.of(List.copyOf(routes)), vpn::equals));
        IpAddress remote = IpAddress.parse("172.30.0.1");

        assertThat(client.isRoutedElsewhere(IpAddress.parse("192.0.2.1"), now)).isFalse();
        assertThat(client.isRoutedElsewhere(IpAddress.parse("172.30.1.1"), now)).isFalse();
        repeat(_ -> assertThat(client.isRoutedElsewhere(remote, now)).isTrue());

        assertThat(limits.problems().getFirst().detail())
                .contains("10.0.0.2 in network \"backend\" to 172.30.0.1 via 10.0.0.5");
        routes.clear();
        repeat(_ -> assertThat(client.isRoutedElsewhere(remote, now)).isFalse());
    }

    @Test
    void evictedUdpFlowsAreAProblemOnlyIfTheyAreInUse() throws IOException {
        GatewayClient client = client(1, NO_ROUTES);
        var sockets = new HostSockets(() -> now, new ErrorLog("test"));
        var budget = BufferBudget.ofHeap();
        try (var target = new DatagramSocket(0, LOOPBACK.toInetAddress())) {
            Platform platform = Platform.portable("");
            GatewayRules rules = GatewayRules.DEFAULT.openHostPort(target.getLocalPort());
            var dialer =
                    new Dialer(platform, new HostAccess(platform, rules, (_, _, _) -> false, () -> now), new Random(1));
            IntConsumer sendFrom = port -> UdpFlow.send(
                    sockets,
                    budget,
                    dialer,
                    new PublishedSenders(),
                    client,
                    new Flow(WORKLOAD, port, LOOPBACK, target.getLocalPort()),
                    new byte[1],
                    new WorkloadOutput(new MemoryDevice("test", 1450), new Fragmenter(1450, 0), () -> true));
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

    @ParameterizedTest
    @CsvSource({"9, false", "53, true"})
    void deadDestinationsAndDnsQueriesEvictNoConversation(int port, boolean isAnswered) throws IOException {
        var flows = new DatagramFlows(new GatewayLimits(limits, shares, 1, 1, 8), () -> {});
        Flow conversation = add(flows, 1, 443);
        flows.onReply(conversation);

        for (int i = 2; i < 100; i++) {
            Flow flow = add(flows, i, port);
            if (isAnswered) {
                flows.onReply(flow);
            }
        }

        assertThat(flows.use(conversation)).isNotNull();
        assertThat(flows.use(new Flow(WORKLOAD, 92, LOOPBACK, port))).isNull();
    }

    @Test
    void manyBusyEndpointsShareTheNodesFlowsAndLeaveTheHostItsPorts() throws IOException {
        var shared = new GatewayLimits(limits, shares);
        List<DatagramFlows> endpoints = Stream.generate(() -> new DatagramFlows(shared, () -> {}))
                .limit(40)
                .toList();

        for (int port = 1; port <= 2000; port++) {
            for (DatagramFlows flows : endpoints) {
                var _ = add(flows, port, 9);
            }
        }

        assertThat(shares.flows().available()).isBetween(300L, 500L);
        assertThat(endpoints).allMatch(flows -> flows.use(new Flow(WORKLOAD, 1700, LOOPBACK, 9)) != null);
        endpoints.forEach(DatagramFlows::endAll);
        assertThat(shares.flows().held()).isZero();
        assertThat(shares.descriptors().held()).isZero();
    }

    private static Flow add(DatagramFlows flows, int clientPort, int port) throws IOException {
        var flow = new Flow(WORKLOAD, clientPort, LOOPBACK, port);
        flows.makeRoom();
        flows.add(flow, new DatagramFlows.Entry() {
            @Override
            public boolean isInUse() {
                return false;
            }

            @Override
            public void ready() {}

            @Override
            public void end() {
                flows.remove(flow, this);
            }
        });
        return flow;
    }
}
