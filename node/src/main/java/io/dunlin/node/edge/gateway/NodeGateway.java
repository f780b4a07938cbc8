package io.dunlin.node.edge.gateway;

import io.dunlin.node.GatewayRules;
import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.mesh.PublishedSenders;
import io.dunlin.node.edge.shares.NetworkShares;
import io.dunlin.node.platform.Platform;
import io.dunlin.tcp.fragments.Reassembly;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state shared by all of a node's egress gateways: the egress rules and the fragments. Guarded by the
 * node's lock.
 */
public final class NodeGateway {
    private final EgressPolicy policy;
    private final HostAccess host;
    private final Dialer dialer;
    private final Reassembly fragments = new Reassembly();
    private final LongSupplier nanoClock;
    private final RandomGenerator random;
    private final Limits limits;

    /** The node's published ports. */
    @FunctionalInterface
    public interface Published {
        /** Returns whether one of them has the given socket address. Must not take the node's lock. */
        boolean isListening(int protocol, IpAddress address, int port);
    }

    /**
     * Creates the shared state, without opening any socket.
     *
     * @param rules the egress rules, including all blocked ports
     * @param isClusterPort tests for additional ports to block, which change as nodes join. Called by the workers
     * @param nanoClock a monotonic clock
     * @param random an unpredictable random source
     */
    public NodeGateway(
            GatewayRules rules,
            IntPredicate isClusterPort,
            Published published,
            Platform platform,
            LongSupplier nanoClock,
            RandomGenerator random,
            Limits limits) {
        this.policy = new EgressPolicy(rules, nanoClock);
        policy.closePorts(isClusterPort);
        this.host = new HostAccess(platform, rules, published, nanoClock);
        this.dialer = new Dialer(platform, host, random);
        this.nanoClock = nanoClock;
        this.random = random;
        this.limits = limits;
    }

    /** Registers an overlay network of the node. */
    public void opened(Vni network, List<Cidr> subnets) {
        policy.opened(network, subnets);
    }

    /** Records whether the host has a route into a network, because one of its endpoints is in the node's own namespace. */
    public void setRoutedOnHost(Vni network, boolean isRouted) {
        policy.setRoutedOnHost(network, isRouted);
    }

    /** Returns whether an address is in a subnet of one of the node's networks. The caller need not hold the lock. */
    public boolean isOverlay(IpAddress address) {
        return policy.isOverlay(address.high(), address.low());
    }

    public void closed(Vni network) {
        policy.closed(network);
    }

    /** Deletes what the gateways have created on the host. Their event loop must have ended. */
    public void close() throws IOException {
        host.close();
    }

    /**
     * Creates the egress gateway of a network.
     *
     * @param mtu the network's MTU
     * @param sockets the event loop for host sockets, shared by all gateways
     * @param published the network's published UDP ports
     * @param devices finds the device of a workload's address, or returns null
     */
    public NetworkGateway open(
            NetworkShares shares,
            int mtu,
            HostSockets sockets,
            PublishedSenders published,
            Function<IpAddress, @Nullable PacketDevice> devices) {
        return new NetworkGateway(
                mtu,
                policy,
                sockets,
                new GatewayLimits(limits, shares),
                dialer,
                published,
                devices,
                fragments.forNetwork(),
                nanoClock,
                random);
    }
}
