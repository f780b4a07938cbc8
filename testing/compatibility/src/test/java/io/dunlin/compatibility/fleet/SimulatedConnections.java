package io.dunlin.compatibility.fleet;

import io.dunlin.lb.Balancer;
import io.dunlin.lb.FlowSweep;
import io.dunlin.lb.FlowTable;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;
import java.util.random.RandomGenerator;

/** One JVM's TCP connections through virtual IPs, in the real load balancer and its flow table. */
final class SimulatedConnections {
    private static final int VNI = SimulatedJvm.VNI.value();
    private static final int CLIENT_PORT = 40_000;
    private static final int SERVER_PORT = 80;

    private final SimulatedJvm client;
    private final PacketBatch batch;
    private final Balancer balancer;
    private final FlowSweep sweep;

    SimulatedConnections(SimulatedJvm client, PacketBatch batch, RandomGenerator random) {
        var flows = new FlowTable(FlowTable.MIN_CAPACITY, random);
        this.client = client;
        this.batch = batch;
        this.balancer = new Balancer(flows, client.services.table(), new Counters(), _ -> true);
        this.sweep = new FlowSweep(flows, client.services.table(), batch.capacity());
    }

    /** Passes the handshake with a service, whose only backend is the server, through the load balancer. */
    void open(SimulatedJvm server) {
        long now = client.host.nanoTime();
        load(client.name, CLIENT_PORT, server.service, SERVER_PORT, Transport.SYN);
        var _ = balancer.outbound(batch, 0, VNI, now);
        load(server.name, SERVER_PORT, client.name, CLIENT_PORT, Transport.SYN | Transport.ACK);
        var _ = balancer.inbound(batch, 0, VNI, now);
        load(client.name, CLIENT_PORT, server.service, SERVER_PORT, Transport.ACK);
        var _ = balancer.outbound(batch, 0, VNI, now);
    }

    private void load(String from, int fromPort, String to, int toPort, int flags) {
        // Both initial sequence numbers are 0.
        Transport segment = Transport.tcp(fromPort, toPort, flags, new byte[0], new byte[0]);
        for (int offset = 4; offset < 12; offset++) {
            boolean isOne = offset == 7 && (flags & Transport.SYN) == 0 || offset == 11 && (flags & Transport.ACK) != 0;
            segment = segment.with(offset, isOne ? 1 : 0);
        }
        byte[] packet =
                Ipv4Packet.of(addressOf(from), addressOf(to)).carrying(segment).bytes();
        batch.clear();
        batch.memory().put(batch.nextStart(), packet);
        IpCheck.check(batch, batch.append(packet.length));
    }

    private String addressOf(String name) {
        return client.resolve(name).orElseThrow().toString();
    }

    /** Resets the connections whose backend is lost, as a worker does. */
    void sweep() {
        var _ = client.services.suspected().check(_ -> false);
        client.services.publishPending();
        long now = client.host.nanoTime();
        while (sweep.dueNanos(now) <= now) {
            batch.clear();
            var _ = sweep.run(batch, now);
        }
    }

    boolean isOpen(SimulatedJvm server) {
        return client.services.table().get().flows(VNI, server.service).containsValue(1);
    }
}
