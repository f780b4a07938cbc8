package io.dunlin.node.platform;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.gossip.transport.internal.MemoryNetwork;
import io.dunlin.links.routing.RoutingOptions;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.io.internal.MemoryUnderlay;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/**
 * A platform on which the nodes of one JVM communicate in memory, without using the machine's sockets, devices or
 * addresses. Nodes must share an instance to reach each other.
 */
public final class MemoryPlatform extends PortablePlatform {
    private static final int MTU = 1500;

    private final MemoryUnderlay underlay;
    private final MemoryNetwork gossip;

    /**
     * Creates an in-memory platform whose connectivity is controlled by a predicate.
     *
     * @param isReachable tests whether packets from the first address currently reach the second
     */
    public MemoryPlatform(BiPredicate<InetAddress, InetAddress> isReachable) {
        super("no sockets");
        this.underlay = new MemoryUnderlay(isReachable);
        this.gossip = new MemoryNetwork(isReachable);
    }

    @Override
    public List<UdpBatchSocket> openSockets(IpAddress address, int port, int workers, boolean offloads)
            throws IOException {
        requireSingleWorker(workers);
        return List.of(underlay.open(address, port));
    }

    @Override
    public LongSupplier vmGeneration() {
        return NO_GENERATION;
    }

    @Override
    public int underlayMtu(IpAddress address) {
        return MTU;
    }

    @Override
    public Gossip startGossip(GossipConfig config, GossipListener listener, RoutingOptions routing) throws IOException {
        return Gossip.startInMemory(config, listener, gossip);
    }

    @Override
    public boolean hasRealAddresses() {
        return false;
    }

    @Override
    public boolean hasLinks() {
        return false;
    }
}
