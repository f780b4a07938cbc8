package io.dunlin.node.packet.path;

import io.dunlin.benchmarks.AlwaysReady;
import io.dunlin.lb.Backend;
import io.dunlin.lb.FlowTable;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServiceTable;
import io.dunlin.node.packet.transit.Transit;
import io.dunlin.node.state.services.ServedNetworks;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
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
 * Measures the inbound and outbound data paths with load balancing enabled and without system calls, in nanoseconds per
 * packet. The traffic is 64-byte UDP requests to a VIP and the backend's replies. Each packet belongs to a randomly
 * chosen flow. Packets are processed singly and in batches of {@value #BATCH}.
 * <pre>{@code benchmarks/run --long ServedPathBenchmark}</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ServedPathBenchmark {
    private static final int BATCH = 64;
    private static final int VNI = 4096;
    private static final Vni NETWORK = new Vni(VNI);
    private static final IpAddress VTEP = IpAddress.parse("192.0.2.2");
    private static final String VIP = "10.0.0.80";
    private static final String BACKEND = "10.0.0.3";
    private static final String CLIENTS = "10.0.1.";
    private static final int PAYLOAD = 22;
    private static final int PORTS = 50_000;
    private static final int FIRST_PORT = 1024;
    private static final int SERVICE_PORT = 53;
    private static final int UDP_SOURCE = 20;
    private static final int UDP_DESTINATION = 22;
    private static final int FRAME = 8 + 14;
    /** The length of the precomputed random sequence of flows that the benchmark cycles through. */
    private static final int SEQUENCE_LENGTH = 1 << 20;

    @Param({"1000", "1000000"})
    private int count;

    private final PacketBatch outboundBatch = new PacketBatch(BATCH, 65_535);
    private final PacketBatch inboundBatch = new PacketBatch(BATCH, 65_535);
    private final Clients device = new Clients();
    private final Backends socket = new Backends();
    private OutboundPath outbound;
    private InboundPath inbound;
    private ForwardingTable table;
    private int[] flowSequence;
    private int next;
    private boolean isInOrder;
    private int waiting;
    private long nowNanos;

    @Setup
    public void build() throws IOException {
        int clients = (count + PORTS - 1) / PORTS;
        flowSequence = new Random(1).ints(SEQUENCE_LENGTH, 0, count).toArray();
        table = ForwardingTable.empty().with(edit -> {
            edit.putNetwork(new ForwardingTable.Network(NETWORK, 1450, false, null, null));
            edit.putRoute(NETWORK, IpAddress.parse(BACKEND), new Route.Remote(VTEP));
            for (int c = 0; c < clients; c++) {
                edit.putRoute(
                        NETWORK, IpAddress.parse(CLIENTS + c), new Route.Local(device, Frames.macOf(CLIENTS + c)));
            }
        });
        device.packets = new byte[clients][];
        socket.datagrams = new byte[clients][];
        for (int c = 0; c < clients; c++) {
            device.packets[c] = packet(CLIENTS + c, VIP, SERVICE_PORT);
            socket.datagrams[c] = Frames.vxlan(
                    VNI,
                    Frames.ethernet(
                            Frames.macOf(CLIENTS + c),
                            Frames.macOf(BACKEND),
                            packet(BACKEND, CLIENTS + c, SERVICE_PORT)));
        }
        var networks = new ServedNetworks();
        networks.add(VNI);
        var flows = new FlowTable(FlowTable.DEFAULT_MAX_FLOWS, new Random(1));
        var services = new AtomicReference<>(ServiceTable.empty("node-01")
                .with(edit -> edit.putService(Service.named(NETWORK, "web")
                        .vip(VIP)
                        .backend(Backend.of("web.1", "node-02", IpAddress.parse(BACKEND))))));
        var counters = new Counters();
        var limit = new IcmpErrorLimit();
        var stage = new ServiceStage(new ServiceFlows(flows, services, networks), counters, limit);
        var esp = new EspContexts();
        var transit = Transit.unused(socket, counters);
        outbound =
                new OutboundPath(outboundBatch, 0, socket, transit, esp, stage, counters, limit, new PathMtus(), null);
        var probes = new ProbeStage(IpAddress.parse("192.0.2.1"), ProbeStage.Prober.answering(1));
        inbound = new InboundPath(inboundBatch, 0, socket, transit, esp, stage, counters, limit, probes);
        isInOrder = true;
        for (int n = 0; n < count; n += BATCH) {
            int first = next;
            outbound(Math.min(BATCH, count - n));
            next = first;
            inbound(Math.min(BATCH, count - n));
        }
        isInOrder = false;
        if (flows.settled() != count
                || counters.get(Counter.UNDERLAY_SENT_PACKETS) != count
                || counters.get(Counter.DEVICE_SENT_PACKETS) != count) {
            throw new IllegalStateException(
                    flows.settled() + " flows are established, expected " + count + ": " + counters.drops());
        }
    }

    private static byte[] packet(String from, String to, int port) {
        return Ipv4Packet.of(from, to)
                .carrying(Transport.udp(port, port, Frames.payload(PAYLOAD)))
                .bytes();
    }

    private int flow() {
        int n = isInOrder ? next : flowSequence[next & SEQUENCE_LENGTH - 1];
        next++;
        return n;
    }

    @TearDown
    public void free() {
        outboundBatch.close();
        inboundBatch.close();
    }

    @Benchmark
    public int outboundOne() throws IOException {
        return outbound(1);
    }

    @Benchmark
    @OperationsPerInvocation(BATCH)
    public int outboundBatch() throws IOException {
        return outbound(BATCH);
    }

    private int outbound(int packets) throws IOException {
        waiting = packets;
        return outbound.run(device, VNI, table, null, nowNanos++);
    }

    @Benchmark
    public int inboundOne() throws IOException {
        return inbound(1);
    }

    @Benchmark
    @OperationsPerInvocation(BATCH)
    public int inboundBatch() throws IOException {
        return inbound(BATCH);
    }

    private int inbound(int datagrams) throws IOException {
        waiting = datagrams;
        return inbound.run(table, null, nowNanos++);
    }

    /** A fake packet device that generates the packets of all clients. */
    private final class Clients extends AlwaysReady implements PacketDevice {
        private byte[][] packets = {};

        @Override
        public String name() {
            return "clients";
        }

        @Override
        public int receive(PacketBatch batch) {
            for (int i = 0; i < waiting; i++) {
                int n = flow();
                byte[] packet = packets[n / PORTS];
                int offset = batch.nextStart();
                batch.memory().put(offset, packet, 0, packet.length);
                batch.memory().u16(offset + UDP_SOURCE, FIRST_PORT + n % PORTS);
                batch.append(packet.length);
            }
            return waiting;
        }

        @Override
        public boolean takesSuperPackets(int protocol) {
            return false;
        }

        @Override
        public boolean takesPartialChecksums() {
            return true;
        }

        @Override
        public void send(PacketBatch batch, int from, int to) {}

        @Override
        public void close() {}
    }

    /** A fake UDP socket that generates the backend's replies. */
    private final class Backends extends AlwaysReady implements UdpBatchSocket {
        private byte[][] datagrams = {};

        @Override
        public InetSocketAddress localAddress() {
            return new InetSocketAddress(4789);
        }

        @Override
        public String kind() {
            return "backends";
        }

        @Override
        public int receive(PacketBatch batch) {
            for (int i = 0; i < waiting; i++) {
                int n = flow();
                byte[] datagram = datagrams[n / PORTS];
                int offset = batch.nextStart();
                batch.memory().put(offset, datagram, 0, datagram.length);
                batch.memory().u16(offset + FRAME + UDP_DESTINATION, FIRST_PORT + n % PORTS);
                int index = batch.append(datagram.length);
                batch.setPeer(index, VTEP.high(), VTEP.low());
            }
            return waiting;
        }

        @Override
        public void send(PacketBatch batch, int from, int to) {}

        @Override
        public void close() {}
    }
}
