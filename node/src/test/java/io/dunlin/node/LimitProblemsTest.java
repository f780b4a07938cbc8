package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.TableLimits;
import io.dunlin.lb.FlowTable;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.node.platform.Platform;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Drives the limits of a running node, whose clock the test puts forward. */
@Timeout(120)
@SuppressWarnings("NullAway.Init") // Each test starts its own node.
class LimitProblemsTest {
    private final AtomicLong skew = new AtomicLong();
    private final NodeConfig config = new LoopbackNodes().config("n", "127.0.0.1");
    private OverlayNode node;
    private OverlayNetwork network;

    private interface Round {
        void run(int number) throws Exception;
    }

    private void start(NodeConfig chosen, NodeOptions options) throws IOException {
        node = new OverlayNode(chosen, options, null, Platform.choose(chosen), () -> System.nanoTime() + skew.get());
        network = node.network(NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24"));
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private static EndpointSpec spec(int host) {
        return EndpointSpec.named("e" + host).address("10.0.0." + host);
    }

    /** Runs five rounds in 40 s. Each must wait until the node has handled its work. */
    private void repeat(Round round) throws Exception {
        for (int i = 1; i <= 5; i++) {
            skew.addAndGet(Duration.ofSeconds(10).toNanos());
            round.run(i);
        }
    }

    private void assertProblemUntilQuiet(String kind, String subject, String detail) {
        assertThat(node.health().problems()).singleElement().satisfies(problem -> {
            assertThat(List.of(problem.kind(), problem.subject())).containsExactly(kind, subject);
            assertThat(problem.detail()).contains(detail);
        });
        skew.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(node.health().problems()).isEmpty();
    }

    private long count(Counter counter) {
        return node.stats().counters().getOrDefault(counter, 0L);
    }

    private long drops(DropReason reason) {
        return node.stats().drops().getOrDefault(reason, 0L);
    }

    private static void send(Endpoint from, String to, int ownPort, int port, byte[] data) {
        byte[] packet = Ipv4Packet.of(from.spec().addresses().getFirst().toString(), to)
                .carrying(Transport.udp(ownPort, port, data))
                .bytes();
        await(() -> from.packets().write(ByteBuffer.wrap(packet)));
    }

    @Test
    void tcpMemoryKeepsItsReleasedKind() throws Exception {
        start(config, NodeOptions.DEFAULT.bufferLimit(1 << 20));
        Endpoint client = network.attach(spec(2).sockets());
        var _ = network.attach(spec(3).sockets());
        BufferBudget budget = SocketStack.of(client.socketHost()).budget();
        assertThat(budget.tryReserve(1 << 20)).isTrue();
        assertThat(node.health().problems()).isEmpty();

        repeat(_ -> assertThatThrownBy(() -> client.socketFactory().createSocket("10.0.0.3", 80))
                .hasMessageContaining("No buffer space"));

        assertProblemUntilQuiet(Problem.ERROR, "TCP memory", "(latest: network \"backend\")");
    }

    @Test
    @Tag("slow")
    void aFlowTableThatResetsConnections() throws Exception {
        start(config.maxFlows(FlowTable.MIN_CAPACITY), NodeOptions.DEFAULT.drainTimeout(Duration.ZERO));
        var _ = network.service(ServiceSpec.named("web").vip("10.0.0.100").port(ServicePort.tcp(80)));
        Endpoint client = network.attach(spec(2).sockets());
        var server = network.attach(spec(3).service("web").sockets())
                .serverSocketFactory()
                .createServerSocket(80);
        ServiceNodes.awaitBackends(network, "e3");
        var open = new ArrayList<Object>();

        repeat(_ -> {
            for (long before = count(Counter.FLOWS_EVICTED); count(Counter.FLOWS_EVICTED) == before; ) {
                open.add(client.socketFactory().createSocket("10.0.0.100", 80));
                open.add(server.accept());
            }
        });

        assertThat(open).hasSizeGreaterThan(FlowTable.MIN_CAPACITY);
        assertProblemUntilQuiet(Problem.LIMIT, "flow table", "(latest: network \"backend\")");
    }

    @Test
    void dnsQueriesToASilentServer() throws Exception {
        try (var silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            var upstream = UpstreamConfig.of(List.of())
                    .servers(List.of((InetSocketAddress) silent.getLocalSocketAddress()))
                    .timeout(Duration.ofSeconds(30))
                    .inFlight(3, 1);
            start(config.names(NamesConfig.DEFAULT.upstream(upstream)), NodeOptions.DEFAULT);
            Endpoint client = network.attach(spec(2).inMemory(), EndpointOptions.DEFAULT.gateway());

            repeat(round -> {
                long before = count(Counter.NAMES_FAILED_UPSTREAM);
                for (int i = 0; i < 3; i++) {
                    var name = Name.fromString("q" + round + "-" + i + ".test.");
                    byte[] query = Message.newQuery(Record.newRecord(name, Type.A, DClass.IN))
                            .toWire();
                    send(client, "10.0.0.1", 40_000, 53, query);
                }
                await(() -> count(Counter.NAMES_FAILED_UPSTREAM) >= before + 2);
            });

            assertProblemUntilQuiet(
                    Problem.LIMIT, "forwarded DNS queries", "(latest: 10.0.0.2 in network \"backend\")");
        }
    }

    @Test
    void gossipTablesThatRefuseAnnouncements() throws Exception {
        var tables = new TableLimits(2, 2, 1 << 20, 1, Duration.ofHours(1), Duration.ofHours(1));
        start(config.gossip(GossipConfig.named("n").listen("127.0.0.1:0").tables(tables)), NodeOptions.DEFAULT);
        var rows = node.parts().membership.member().orElseThrow().table("test");

        repeat(round -> {
            var _ = network.attach(spec(1 + round).inMemory());
            var _ = rows.remove("none").get(); // This waits for the gossip thread.
        });

        assertProblemUntilQuiet(Problem.LIMIT, "gossip tables", "2 rows");
    }

    @Test
    @Tag("slow")
    void congestionDeniedCallsFloodsAndStrangersRemainCounters() throws Exception {
        start(config.maxFlows(FlowTable.MIN_CAPACITY), NodeOptions.DEFAULT);
        var _ = network.service(ServiceSpec.named("web").vip("10.0.0.100").port(ServicePort.udp(7)));
        Endpoint client = network.attach(spec(2).inMemory());
        var _ = network.attach(spec(3).service("web").inMemory()); // It neither reads nor replies.
        var _ = network.attach(spec(4).service("db").inMemory());
        network.policies().set("db", AccessPolicy.allowFrom("web"));
        ServiceNodes.awaitBackends(network, "e3");

        try (var stranger = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            repeat(round -> {
                long full = drops(DropReason.DEVICE_FULL);
                long evicted = count(Counter.FLOWS_EVICTED_OPENING);
                for (int i = 0; i < 5000; i++) {
                    send(client, "10.0.0.100", round * 5000 + i, 7, new byte[1400]);
                }
                send(client, "10.0.0.4", 1000, 7, new byte[1]);
                stranger.send(new DatagramPacket(
                        new byte[3], 3, IpAddress.parse("127.0.0.1").toInetAddress(), config.port()));
                await(
                        () -> node.stats().drops().toString(),
                        () -> drops(DropReason.DEVICE_FULL) > full
                                && count(Counter.FLOWS_EVICTED_OPENING) > evicted
                                && drops(DropReason.DENIED) == round
                                && drops(DropReason.VXLAN_TRUNCATED) == round);
            });
        }

        assertThat(node.health().problems()).isEmpty();
    }
}
