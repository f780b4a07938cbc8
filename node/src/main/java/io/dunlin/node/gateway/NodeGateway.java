package io.dunlin.node.gateway;

import io.dunlin.node.GatewayRules;
import io.dunlin.node.host.HostSockets;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** What the gateways of a node's networks have in common: its rules, and the host's sockets. Under the node's lock. */
public final class NodeGateway {
    private final Reach reach;
    private final Pings pings;
    private final LongSupplier nanoClock;
    private final RandomGenerator random;

    /**
     * Begins without any socket.
     *
     * @param rules with all ports that are closed
     * @param echo sends the workloads' pings on
     * @param nanoClock monotonic
     * @param random nobody else can guess its numbers
     */
    public NodeGateway(GatewayRules rules, Echo echo, LongSupplier nanoClock, RandomGenerator random) {
        this.reach = new Reach(rules, nanoClock);
        this.pings = new Pings(echo);
        this.nanoClock = nanoClock;
        this.random = random;
    }

    /** The node takes part in a network, whose addresses are not outside. */
    public void opened(Vni network, List<Cidr> subnets) {
        reach.opened(network, subnets);
    }

    public void closed(Vni network) {
        reach.closed(network);
    }

    /**
     * Makes the gateway of a network.
     *
     * @param mtu the network's
     * @param sockets of the host, for all gateways
     * @param budget limits the memory of all connections of the node
     */
    public NetworkGateway open(String network, int mtu, HostSockets sockets, BufferBudget budget) {
        return new NetworkGateway(network, mtu, reach, sockets, budget, pings, nanoClock, random);
    }
}
