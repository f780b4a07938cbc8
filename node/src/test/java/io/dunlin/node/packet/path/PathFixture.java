package io.dunlin.node.packet.path;

import io.dunlin.lb.FlowTable;
import io.dunlin.lb.NamedEndpoint;
import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.lb.dns.upstream.Forwarder;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.lb.dns.upstream.internal.Exchange;
import io.dunlin.lb.dns.upstream.internal.Upstreams;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.RecentFlow;
import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.dns.DnsInterception;
import io.dunlin.node.edge.dns.ForwardingGate;
import io.dunlin.node.edge.dns.GatewayDns;
import io.dunlin.node.edge.dns.WorkloadNetworks;
import io.dunlin.node.packet.flows.MergedFlows;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.routes.PathTable;
import io.dunlin.node.packet.transit.Transit;
import io.dunlin.node.state.identity.IdentityTable;
import io.dunlin.node.state.services.ServedNetworks;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.SimulatedUnderlay;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A node's inbound and outbound paths with in-memory devices and no threads or real clock. The test thread acts as the
 * worker.
 */
final class PathFixture implements AutoCloseable {
    final PacketBatch outboundBatch;
    final PacketBatch inboundBatch;
    final EspContexts esp = new EspContexts();
    IdentityTable identities = IdentityTable.EMPTY;
    final Guards guards = new Guards(() -> identities, 1);
    final ServiceFlows services = new ServiceFlows(
                    new FlowTable(FlowTable.DEFAULT_MAX_FLOWS, new Random(1)),
                    new AtomicReference<>(ServiceTable.empty("bench")),
                    new ServedNetworks())
            .with(guards);
    final ServiceStage stage;
    final Counters counters = new Counters();
    final Transit transit;
    final OutboundPath outbound;
    final InboundPath inbound;
    /** The deferred DNS responses. */
    final List<GatewayDns.DeferredResponse> late = new ArrayList<>();
    /** The BFD discriminator that probes must carry to be answered by this node. */
    static final int DISCRIMINATOR = 77;

    final PathMtus mtus = new PathMtus();

    /** The responses received to this node's probes. */
    final List<Integer> answers = new ArrayList<>();

    private final Map<String, MemoryDevice> devices = new LinkedHashMap<>();
    ForwardingTable table = ForwardingTable.empty();
    ServiceDirectory directory = ServiceDirectory.of(ServiceTable.empty("bench"));
    long now;
    final Limits limits = new Limits(() -> now);

    PathFixture(UdpBatchSocket underlay) {
        this(underlay, 65_535);
    }

    PathFixture(UdpBatchSocket underlay, int room) {
        this(underlay, underlay, room, new PathTable(0));
    }

    /** Creates a node whose paths send from {@code socket}, which {@code underlay} wraps. */
    PathFixture(UdpBatchSocket socket, UdpBatchSocket underlay, int room, PathTable paths) {
        transit = new Transit(paths, socket, counters);
        outboundBatch = new PacketBatch(64, room);
        inboundBatch = new PacketBatch(64, room);
        var limit = new IcmpErrorLimit();
        stage = new ServiceStage(services, counters, limit);
        var names = new GatewayDns(
                () -> directory,
                new WorkloadNetworks(),
                new DnsInterception(GatewayRules.DEFAULT),
                (_, _) -> ForwardingGate.Verdict.FORWARD,
                nobodyUpstream(),
                limits.of("DNS", ""),
                new Random(1),
                counters,
                late::add);
        outbound = new OutboundPath(outboundBatch, 0, underlay, transit, esp, stage, counters, limit, mtus, names);
        var own = IpAddress.of(underlay.localAddress().getAddress());
        inbound = new InboundPath(
                inboundBatch, 0, underlay, transit, esp, stage, counters, limit, new ProbeStage(own, new AnswerList()));
    }

    private final class AnswerList implements ProbeStage.Prober {
        @Override
        public int discriminator() {
            return DISCRIMINATOR;
        }

        @Override
        public PathMtus mtus() {
            return mtus;
        }

        @Override
        public void onResponse(IpAddress by, int number) {
            answers.add(number);
        }
    }

    private static Forwarder nobodyUpstream() {
        UpstreamConfig none = UpstreamConfig.of(List.of());
        Exchange noExchange = (_, _, _) -> {
            throw new IOException("nobody is to be asked");
        };
        var forwarder = new Forwarder(none, new Upstreams(() -> none, _ -> false, noExchange, new Random(1), () -> 0));
        forwarder.close(); // a closed forwarder accepts no queries and starts no threads
        return forwarder;
    }

    PathFixture network(int vni, int mtu) {
        return network(vni, mtu, false);
    }

    PathFixture network(int vni, int mtu, boolean isEncrypted) {
        var gateway4 = IpAddress.parse("10.0.0.1");
        var gateway6 = IpAddress.parse("fd00::1");
        table = table.with(edit -> {
            var id = new Vni(vni);
            edit.putNetwork(new ForwardingTable.Network(id, mtu, isEncrypted, gateway4, gateway6));
            edit.putRoute(id, gateway4, new Route.Gateway());
            edit.putRoute(id, gateway6, new Route.Gateway());
            edit.putRoute(id, IpAddress.parse("10.0.0.255"), new Route.Drop(DropReason.MULTICAST));
        });
        directory = directory.with(edit -> {
            var id = new Vni(vni);
            edit.putZone(
                    id, ZoneSpec.named("bench").subnets(List.of(Cidr.parse("10.0.0.0/24"), Cidr.parse("fd00::/64"))));
            edit.putEndpoint(
                    new NamedEndpoint(id, "named", List.of(IpAddress.parse("10.0.0.7"), IpAddress.parse("fd00::7"))));
        });
        return this;
    }

    PathFixture local(int vni, String name, String... addresses) {
        var device = devices.computeIfAbsent(name, each -> new MemoryDevice(each, 1450));
        for (String text : addresses) {
            IpAddress address = IpAddress.parse(text);
            table = table.with(
                    edit -> edit.putRoute(new Vni(vni), address, new Route.Local(device, Frames.macOf(text))));
        }
        return this;
    }

    PathFixture remote(int vni, String vtep, String... addresses) {
        for (String text : addresses) {
            IpAddress address = IpAddress.parse(text);
            table = table.with(edit -> edit.putRoute(new Vni(vni), address, new Route.Remote(IpAddress.parse(vtep))));
        }
        return this;
    }

    MemoryDevice device(String name) {
        MemoryDevice device = devices.get(name);
        if (device == null) {
            throw new AssertionError("no device " + name);
        }
        return device;
    }

    /** Sends a packet from an endpoint and runs the outbound path. */
    void send(String device, int vni, byte[] packet) {
        if (!device(device).write(ByteBuffer.wrap(packet))) {
            throw new AssertionError("the device's queue is full");
        }
        runOutbound(device, vni);
    }

    void runOutbound(String device, int vni) {
        try {
            outbound.run(device(device), vni, table, null, now);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Runs the inbound path until no datagrams are pending. */
    void receive() {
        try {
            while (inbound.run(table, null, now) > 0) {
                // drain the socket
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the packets delivered to an endpoint since the last call. */
    List<byte[]> arrived(String device) {
        var packets = new ArrayList<byte[]>();
        var into = ByteBuffer.allocate(65_535);
        while (device(device).read(into.clear()) > 0) {
            var packet = new byte[into.position()];
            into.flip().get(packet);
            packets.add(packet);
        }
        return packets;
    }

    /** Drains all endpoints and returns the total number of packets delivered. */
    int arrivedAnywhere() {
        return devices.keySet().stream()
                .mapToInt(device -> arrived(device).size())
                .sum();
    }

    List<RecentFlow> recentFlows() {
        var snapshot =
                services.recent().snapshot("bench", Map.of(TwoNodes.VNI, "bench"), Instant.EPOCH, now, Instant.EPOCH);
        return MergedFlows.of(List.of(snapshot), Map.of()).flows();
    }

    long count(Counter counter) {
        return counters.get(counter);
    }

    static List<byte[]> takeAll(SimulatedUnderlay.Host host) {
        var datagrams = new ArrayList<byte[]>();
        for (byte[] datagram = host.take(); datagram != null; datagram = host.take()) {
            datagrams.add(datagram);
        }
        return datagrams;
    }

    @Override
    public void close() {
        esp.close();
        outboundBatch.close();
        inboundBatch.close();
        devices.values().forEach(MemoryDevice::close);
    }
}
