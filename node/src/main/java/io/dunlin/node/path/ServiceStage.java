package io.dunlin.node.path;

import io.dunlin.lb.Balancer;
import io.dunlin.lb.Balancer.Verdict;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;

/**
 * The load-balancing stage of both paths. It redirects packets for a virtual IP to a backend, and reverses the
 * translation for replies. Each worker has its own instance. Does not allocate.
 */
public final class ServiceStage {
    private final ServedNetworks networks;
    private final Balancer balancer;
    private final ClientStage clients;

    public ServiceStage(ServiceFlows shared, Counters counters, IcmpErrorLimit icmpErrors) {
        this.networks = shared.networks();
        this.clients = new ClientStage(shared.clients(), shared.table());
        this.balancer = new Balancer(shared.flows(), shared.table(), counters, icmpErrors::allows);
    }

    /** Returns the stage for packets from or to addresses that are not assigned in the network. */
    ClientStage clients() {
        return clients;
    }

    /**
     * Returns whether the network's packets must pass through this stage. Call it once for each run of packets of one
     * network.
     */
    boolean isServed(int vni) {
        return networks.contains(vni);
    }

    /** Returns whether the flow table is large enough for prefetching to pay off. Call it once per batch. */
    boolean isLarge() {
        return balancer.isLarge();
    }

    /** See {@link Balancer#expectOutbound}. */
    void expectOutbound(PacketBatch batch, int index, int vni) {
        balancer.expectOutbound(batch, index, vni);
    }

    /** See {@link Balancer#expectInbound}. */
    void expectInbound(PacketBatch batch, int index, int vni) {
        balancer.expectInbound(batch, index, vni);
    }

    /** See {@link Balancer#outbound}. */
    public Verdict outbound(PacketBatch batch, int index, int vni, long nowNanos) {
        return balancer.outbound(batch, index, vni, nowNanos);
    }

    /** See {@link Balancer#inbound}. */
    public void inbound(PacketBatch batch, int index, int vni, long nowNanos) {
        balancer.inbound(batch, index, vni, nowNanos);
    }

    /** See {@link Balancer#isHeld}. */
    boolean isHeld() {
        return balancer.isHeld();
    }
}
