package io.dunlin.node.packet.path;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.transit.Transit;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.node.state.identity.IdentityTable;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures what access rules add to the data path, in nanoseconds per packet. A guarded server receives 64-byte UDP
 * requests and sends replies. The client is allowed by a label, and the other rules are an even mix of all kinds.
 * <pre>{@code benchmarks/run --long GuardedPathBenchmark}</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class GuardedPathBenchmark {
    private static final int BATCH = 64;
    private static final Vni VNI = new Vni(4096);
    private static final String SERVER = "10.0.0.2";
    private static final String CLIENT = "10.0.0.3";
    private static final IpAddress VTEP = IpAddress.parse("192.0.2.2");

    @Param({"0", "1", "1000"})
    private int rules;

    private PacketBatch outboundBatch;
    private PacketBatch inboundBatch;
    private ReplayDevice device;
    private ReplaySocket socket;
    private OutboundPath outbound;
    private InboundPath inbound;
    private ForwardingTable table;
    private long nowNanos;

    @Setup
    public void build() throws IOException {
        device = new ReplayDevice(udp(SERVER, 53, CLIENT, 4000));
        byte[] frame = Frames.ethernet(Frames.macOf(SERVER), Frames.macOf(CLIENT), udp(CLIENT, 4000, SERVER, 53));
        byte[] datagram = Frames.vxlan(VNI.value(), frame);
        socket = new ReplaySocket(datagram, datagram.length, VTEP);
        outboundBatch = new PacketBatch(BATCH, 65_535);
        inboundBatch = new PacketBatch(BATCH, 65_535);
        var esp = new EspContexts();
        var counters = new Counters();
        var limit = new IcmpErrorLimit();
        var services = new ServiceStage(ServiceFlows.none().with(guards()), counters, limit);
        var transit = Transit.unused(socket, counters);
        outbound = new OutboundPath(
                outboundBatch, 0, socket, transit, esp, services, counters, limit, new PathMtus(), null);
        var probes = new ProbeStage(IpAddress.parse("192.0.2.1"), ProbeStage.Prober.answering(1));
        inbound = new InboundPath(inboundBatch, 0, socket, transit, esp, services, counters, limit, probes);
        table = ForwardingTable.empty().with(edit -> {
            edit.putNetwork(new ForwardingTable.Network(VNI, 1450, false, null, null));
            edit.putRoute(VNI, IpAddress.parse(SERVER), new Route.Local(device, Frames.macOf(SERVER)));
            edit.putRoute(VNI, IpAddress.parse(CLIENT), new Route.Remote(VTEP));
        });
        inboundBatch();
        outboundBatch();
        if (!counters.drops().isEmpty()) {
            throw new IllegalStateException("packets were dropped: " + counters.drops());
        }
    }

    private static byte[] udp(String source, int sourcePort, String destination, int port) {
        return Ipv4Packet.of(source, destination)
                .carrying(Transport.udp(sourcePort, port, Frames.payload(64)))
                .bytes();
    }

    private Guards guards() {
        var client = Identity.of("web.1", "west", List.of("web"), Map.of("team", "shop"));
        IdentityTable identities = IdentityTable.EMPTY.with(VNI, IpAddress.parse(CLIENT), client);
        var guards = new Guards(() -> identities, 1);
        AccessPolicy policy = rules == 0
                ? AccessPolicy.OPEN
                : AccessPolicy.of(IntStream.range(0, rules)
                        .mapToObj(GuardedPathBenchmark::rule)
                        .toList());
        guards.put(VNI, List.of(IpAddress.parse(SERVER)), Map.of("db", policy), Set::of);
        return guards;
    }

    private static AccessRule rule(int number) {
        return AccessRule.parse(
                switch (number % 4) {
                    case 0 -> "label=team=shop:" + (53 + number);
                    case 1 -> "service" + number;
                    case 2 -> "endpoint=task" + number;
                    default -> "10.1." + number / 4 + ".0/24";
                });
    }

    @TearDown
    public void free() {
        outboundBatch.close();
        inboundBatch.close();
    }

    /** Every reply is checked. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public int outboundBatch() throws IOException {
        device.waiting = BATCH;
        return outbound.run(device, VNI.value(), table, null, nowNanos++);
    }

    @Benchmark
    public int inboundOne() throws IOException {
        return inbound(1);
    }

    /** Only the first request of the batch is checked, because the others repeat its headers. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public int inboundBatch() throws IOException {
        return inbound(BATCH);
    }

    private int inbound(int datagrams) throws IOException {
        socket.waiting = datagrams;
        return inbound.run(table, null, nowNanos++);
    }
}
