package io.dunlin.node.packet.path;

import io.dunlin.lb.Balancer;
import io.dunlin.lb.Balancer.Verdict;
import io.dunlin.lb.Redispatcher;
import io.dunlin.lb.ServiceTable;
import io.dunlin.node.packet.flows.FlowRecorder;
import io.dunlin.node.packet.policy.PolicyStage;
import io.dunlin.node.state.services.Isolation;
import io.dunlin.node.state.services.ServedNetworks;
import io.dunlin.vxlan.internal.PacketRoute;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The load-balancing stage of the inbound and outbound paths. It redirects packets for a virtual IP to a backend, and
 * reverses the translation for replies. Each worker has its own instance. Does not allocate.
 */
public final class ServiceStage {
    private final ServedNetworks networks;
    private final AtomicReference<ServiceTable> table;
    private final Balancer balancer;
    private final ClientStage clients;
    private final Isolation isolation;
    private final PolicyStage policy;
    private final FlowRecorder recorder;

    /** The network of the current outbound packet, which the balancer does not name when it asks to send an error. */
    private int outboundVni;

    public ServiceStage(ServiceFlows shared, Counters counters, IcmpErrorLimit icmpErrors) {
        this.networks = shared.networks();
        this.table = shared.table();
        this.isolation = shared.isolation();
        this.policy = new PolicyStage(shared.guards(), counters);
        this.recorder = new FlowRecorder(shared.recent(), shared.guards(), shared.table());
        this.clients = new ClientStage(shared.clients(), shared.table());
        this.balancer =
                new Balancer(shared.flows(), shared.table(), counters, now -> icmpErrors.allows(outboundVni, now));
    }

    /**
     * Returns the stage that handles external client traffic, that is, packets to or from addresses that are not
     * assigned in the overlay network.
     */
    ClientStage clients() {
        return clients;
    }

    /** See {@link Balancer#enableRedispatch}. */
    public Redispatcher enableRedispatch(int slots) {
        return balancer.enableRedispatch(slots);
    }

    /** Returns whether the packet's source is a virtual IP. */
    boolean isFromService(PacketBatch batch, int index, int vni) {
        long high = IpHeader.sourceHigh(batch.memory(), batch.start(index));
        return table.getAcquire().serviceAt(vni, high, PacketRoute.sourceLow(batch, index)) != null;
    }

    Isolation isolation() {
        return isolation;
    }

    public PolicyStage policy() {
        return policy;
    }

    public FlowRecorder recorder() {
        return recorder;
    }

    /**
     * Returns whether the network's packets must be load-balanced. Call this once for each sequence of consecutive
     * packets from the same network.
     */
    boolean hasServices(int vni) {
        return networks.contains(vni);
    }

    /** Returns whether the flow table is large enough for prefetching to pay off. Call it once per batch. */
    boolean isLarge() {
        return balancer.isLarge();
    }

    /** Prefetches the flow table entry of an outbound packet. See {@link Balancer#expectOutbound}. */
    void expectOutbound(PacketBatch batch, int index, int vni) {
        balancer.expectOutbound(batch, index, vni);
    }

    /** Prefetches the flow table entry of an inbound packet. See {@link Balancer#expectInbound}. */
    void expectInbound(PacketBatch batch, int index, int vni) {
        balancer.expectInbound(batch, index, vni);
    }

    /** Load-balances a packet sent by a local workload. See {@link Balancer#outbound}. */
    public Verdict outbound(PacketBatch batch, int index, int vni, long nowNanos) {
        outboundVni = vni;
        return balancer.outbound(batch, index, vni, nowNanos);
    }

    /** Reverses the address translation of a backend's reply. See {@link Balancer#inbound}. */
    public void inbound(PacketBatch batch, int index, int vni, long nowNanos) {
        balancer.inbound(batch, index, vni, nowNanos);
    }

    /**
     * Returns whether the last packet was an IP fragment that is queued until its first fragment arrives. See
     * {@link Balancer#isHeld}.
     */
    boolean isHeld() {
        return balancer.isHeld();
    }
}
