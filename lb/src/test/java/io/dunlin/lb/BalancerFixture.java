package io.dunlin.lb;

import static io.dunlin.lb.TestPackets.ACK;
import static io.dunlin.lb.TestPackets.SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.TestPackets.AddressPort;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A test fixture: a balancer with one service of three backends, on virtual time. */
final class BalancerFixture {
    static final int VNI = 4096;
    static final Vni NETWORK = new Vni(VNI);
    static final AddressPort VIP = AddressPort.of("10.0.0.5", 80);
    static final AddressPort VIP6 = AddressPort.of("fd00::5", 80);
    static final AddressPort CLIENT = AddressPort.of("10.0.0.100", 40_000);
    static final AddressPort CLIENT6 = AddressPort.of("fd00::100", 40_000);
    static final int TARGET = 8080;

    static final Service WEB = Service.named(NETWORK, "web")
            .vip("10.0.0.5")
            .vip("fd00::5")
            .port(ServicePort.tcp(80).to(TARGET))
            .port(ServicePort.udp(53))
            .backend(backend(1))
            .backend(backend(2))
            .backend(backend(3));

    static final Service WITH_ALL_PORTS = Service.named(NETWORK, "web")
            .vip("10.0.0.5")
            .backend(backend(1))
            .backend(backend(2))
            .backend(backend(3));

    final AtomicReference<ServiceTable> services;
    final FlowTable flows;
    final Counters counters = new Counters();
    final PacketBatch batch = new PacketBatch(64, 65_535);
    final Balancer balancer;
    final FlowSweep sweep;
    int vni = VNI;
    boolean mayAnswer = true;
    long now = 1_000_000_000L;

    BalancerFixture() {
        this(1 << 16);
    }

    BalancerFixture(int maxFlows) {
        this(new FlowTable(maxFlows, new Random(1)));
    }

    BalancerFixture(FlowTable flows) {
        this(flows, new AtomicReference<>(ServiceTable.empty("node-01").with(edit -> edit.putService(WEB))));
    }

    /** Creates another worker of the same node. */
    BalancerFixture(BalancerFixture node) {
        this(node.flows, node.services);
    }

    private BalancerFixture(FlowTable flows, AtomicReference<ServiceTable> services) {
        this.flows = flows;
        this.services = services;
        balancer = worker(counters);
        sweep = new FlowSweep(flows, services, batch.capacity());
    }

    Balancer worker(Counters itsOwn) {
        return new Balancer(flows, services, itsOwn, _ -> mayAnswer);
    }

    static Backend backend(int n) {
        return Backend.of("web." + n, "node-0" + n, IpAddress.parse("10.0.0.1" + n), IpAddress.parse("fd00::1" + n));
    }

    static AddressPort backendEnd(int n, int port) {
        return AddressPort.of("10.0.0.1" + n, port);
    }

    void change(UnaryOperator<Service> change) {
        services.setRelease(services.getPlain().with(edit -> {
            Service web = Objects.requireNonNull(edit.service(NETWORK, "web"));
            edit.putService(change.apply(web));
        }));
    }

    /** Returns the shard that holds a client's TCP flows. */
    FlowShard shardOf(AddressPort client) {
        IpAddress address = client.address();
        return flows.shard(flows.newKey().set(VNI, IpProtocol.TCP, address.high(), address.low(), client.port()));
    }

    /** Lets each of 20 clients in another network, which has the same service, send its packets. */
    void floodFromAnotherNetwork(int packetsEach, Function<AddressPort, byte[]> packet) {
        Service web = Service.named(new Vni(VNI + 1), "web")
                .vip("10.0.0.5")
                .backend(backend(1))
                .backend(backend(2));
        services.setRelease(services.getPlain().with(edit -> edit.putService(web)));
        vni = VNI + 1;
        for (int i = 0; i < 20 * packetsEach; i++) {
            out(packet.apply(AddressPort.of("10.0.0." + (100 + i % 20), 1 + i / 20)));
        }
        vni = VNI;
    }

    void advanceTime(Duration time) {
        now += time.toNanos();
    }

    /** Processes a single outbound packet and returns the verdict. */
    Balancer.Verdict out(byte[] packet) {
        batch.clear();
        return balancer.outbound(batch, TestPackets.receive(batch, packet), vni, now);
    }

    /** Processes a single inbound packet and returns the verdict. */
    Balancer.Verdict in(byte[] packet) {
        batch.clear();
        return balancer.inbound(batch, TestPackets.receive(batch, packet), vni, now);
    }

    /** Processes a single outbound packet after prefetching its flow. */
    Balancer.Verdict expectedOut(byte[] packet) {
        batch.clear();
        int index = TestPackets.receive(batch, packet);
        balancer.expectOutbound(batch, index, VNI);
        return balancer.outbound(batch, index, VNI, now);
    }

    /** Processes a single inbound packet after prefetching its flow. */
    Balancer.Verdict expectedIn(byte[] packet) {
        batch.clear();
        int index = TestPackets.receive(batch, packet);
        balancer.expectInbound(batch, index, VNI);
        return balancer.inbound(batch, index, VNI, now);
    }

    AddressPort source() {
        return TestPackets.source(batch, 0);
    }

    AddressPort destination() {
        return TestPackets.destination(batch, 0);
    }

    byte[] bytes() {
        return TestPackets.bytes(batch, 0);
    }

    /** Performs a three-way handshake and returns the backend's address and port. */
    AddressPort connect(AddressPort client) {
        return connect(client, client.address().isIpv4() ? VIP : VIP6);
    }

    AddressPort connect(AddressPort client, AddressPort vip) {
        assertThat(out(TestPackets.tcp(client, vip, SYN, 999, 0, 0))).isEqualTo(Balancer.Verdict.REWRITTEN);
        AddressPort backend = destination();
        assertThat(in(TestPackets.tcp(backend, client, SYN | ACK, 4999, 1000, 0)))
                .isEqualTo(Balancer.Verdict.REWRITTEN);
        assertThat(out(TestPackets.tcp(client, vip, ACK, 1000, 5000, 0))).isEqualTo(Balancer.Verdict.REWRITTEN);
        assertThat(destination()).isEqualTo(backend);
        return backend;
    }

    /**
     * Sweeps the table until nothing is due, and returns the number of RSTs. The batch holds those of the last slice.
     */
    int sweepAll() {
        int resets = 0;
        do {
            batch.clear();
            resets += sweep.run(batch, now);
        } while (batch.count() == 0 && sweep.dueNanos(now) <= now);
        return resets;
    }
}
