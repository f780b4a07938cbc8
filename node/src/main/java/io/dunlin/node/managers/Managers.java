package io.dunlin.node.managers;

import io.dunlin.node.addresses.AddressAuthority;
import io.dunlin.node.addresses.AddressCluster;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.function.LongSupplier;

/** The managers of a node's swarm. They decide what nodes without managers decide among themselves. Any thread. */
public interface Managers {
    /**
     * Returns the authority for the VNIs and subnets of networks, and the addresses of endpoints.
     *
     * @param dataPath the node's own address on the underlay
     * @param cluster the nodes that gossip
     * @param nanoClock monotonic
     */
    AddressAuthority addresses(IpAddress dataPath, AddressCluster cluster, LongSupplier nanoClock);

    /** Returns the allocations that this node received last. Does not block, and needs no manager. */
    Allocations allocations();

    /**
     * Runs a listener now, and whenever {@link #allocations} may have changed. The listener must not block.
     *
     * @return an action that removes the listener
     */
    Runnable watchAllocations(Runnable listener);

    /** Whether a node was removed from the swarm, and is to get no more keys. */
    boolean isRemoved(String node);

    /** Runs something whenever the swarm's keys have to turn at once, and this node has to see to it. */
    void turnKeysBy(Runnable turn);

    /** Asks for nothing more. The swarm keeps what the node had. Idempotent. */
    void stop();
}
