package io.dunlin.node.packet.path;

import io.dunlin.node.background.Limits;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.packet.transit.Transit;
import io.dunlin.node.state.multicast.GroupDirectory;
import io.dunlin.node.state.multicast.GroupMember;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures multicast without system calls, in nanoseconds per copy. The traffic is batches of {@value #BATCH} UDP packets
 * of 1,000 bytes. A local endpoint sends them to {@value #RECEIVERS} VTEPs, and a remote one to as many local members.
 * <pre>{@code benchmarks/run --long MulticastPathBenchmark}</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class MulticastPathBenchmark {
    private static final int BATCH = 64;
    private static final int RECEIVERS = 4;
    private static final int COPIES = BATCH * RECEIVERS;
    private static final Vni VNI = new Vni(4096);
    private static final String SENT_GROUP = "239.0.0.1";
    private static final String JOINED_GROUP = "239.0.0.2";

    /** The virtual time between two batches, which keeps the senders within their rate limit. */
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(COPIES) / GroupMember.COPIES_PER_SECOND;

    private final Counters counters = new Counters();
    private final GroupDirectory directory = new GroupDirectory("bench", new RejectionLog("bench"), (_, _) -> {});
    private ForwardingTable table = ForwardingTable.empty();
    private PacketBatch outboundBatch;
    private PacketBatch inboundBatch;
    private ReplayDevice device;
    private ReplaySocket socket;
    private OutboundPath outbound;
    private InboundPath inbound;
    private long nowNanos;

    @Setup
    public void build() throws IOException {
        table = table.with(edit -> edit.putNetwork(new ForwardingTable.Network(VNI, 1450, false, null, null)));
        directory.open(VNI);
        device = new ReplayDevice(packet("10.0.0.2", SENT_GROUP));
        attach("10.0.0.2", device);
        for (int i = 1; i <= RECEIVERS; i++) {
            directory.join(attach("10.0.0.1" + i, new ReplayDevice(new byte[0])), IpAddress.parse(JOINED_GROUP));
            IpAddress address = IpAddress.parse("10.0.0.2" + i);
            IpAddress vtep = IpAddress.parse("192.0.2.2" + i);
            table = table.with(edit -> edit.putRoute(VNI, address, new Route.Remote(vtep)));
            directory.setStatic(VNI, vtep, "remote", true);
        }
        byte[] frame = Frames.ethernet(0x0100_5e00_0002L, Frames.macOf("10.0.0.21"), packet("10.0.0.21", JOINED_GROUP));
        byte[] datagram = Frames.vxlan(VNI.value(), frame);
        socket = new ReplaySocket(datagram, datagram.length, IpAddress.parse("192.0.2.21"));
        buildPaths();
        outbound();
        inbound();
        requireDelivery();
    }

    private static byte[] packet(String source, String group) {
        return Ipv4Packet.of(source, group)
                .carrying(Transport.udp(1, 2, Frames.payload(1000)))
                .bytes();
    }

    private GroupMember attach(String name, PacketDevice endpoint) {
        IpAddress address = IpAddress.parse(name);
        var member = new GroupMember(VNI, name, List.of(address), endpoint);
        directory.attach(member);
        table = table.with(edit -> edit.putRoute(VNI, address, member.route()));
        return member;
    }

    private void buildPaths() {
        outboundBatch = new PacketBatch(BATCH, 65_535);
        inboundBatch = new PacketBatch(BATCH, 65_535);
        var esp = new EspContexts();
        var limit = new IcmpErrorLimit();
        var services = new ServiceStage(ServiceFlows.none(), counters, limit);
        var transit = Transit.unused(socket, counters);
        outbound = new OutboundPath(
                outboundBatch, 0, socket, transit, esp, services, counters, limit, new PathMtus(), null);
        var probes = new ProbeStage(IpAddress.parse("192.0.2.1"), ProbeStage.Prober.answering(1));
        inbound = new InboundPath(inboundBatch, 0, socket, transit, esp, services, counters, limit, probes);
        inbound.enableMulticast(outbound.enableMulticast(
                new MulticastStage.Shared(directory.table(), (_, _) -> {}, Limits.unreported())));
    }

    private void requireDelivery() {
        if (counters.get(Counter.UNDERLAY_SENT_PACKETS) < COPIES
                || counters.get(Counter.DEVICE_SENT_PACKETS) < COPIES
                || !counters.drops().isEmpty()) {
            throw new IllegalStateException("packets were dropped: " + counters.drops());
        }
    }

    @TearDown
    public void free() {
        outboundBatch.close();
        inboundBatch.close();
        requireDelivery();
    }

    @Benchmark
    @OperationsPerInvocation(COPIES)
    public int outbound() throws IOException {
        device.waiting = BATCH;
        nowNanos += STEP_NANOS;
        return outbound.run(device, VNI.value(), table, null, nowNanos);
    }

    @Benchmark
    @OperationsPerInvocation(COPIES)
    public int inbound() throws IOException {
        socket.waiting = BATCH;
        nowNanos += STEP_NANOS;
        return inbound.run(table, null, nowNanos);
    }
}
