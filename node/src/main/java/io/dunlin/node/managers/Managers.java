package io.dunlin.node.managers;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.links.LinkServer;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.addresses.AddressCluster;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A node's interface to the swarm managers. In a swarm, the managers make cluster-wide decisions such as address
 * allocation. Outside a swarm, nodes coordinate those decisions through gossip. Thread-safe.
 */
public interface Managers {
    /**
     * Returns the allocator for VNIs, subnets and endpoint addresses.
     *
     * @param dataPath the node's own address on the underlay
     * @param cluster the view of the gossip cluster
     * @param nanoClock a monotonic clock
     */
    AddressAuthority addresses(IpAddress dataPath, AddressCluster cluster, LongSupplier nanoClock);

    /** Returns the allocations that this node received most recently. Does not block or contact a manager. */
    Allocations allocations();

    /**
     * Runs a listener now, and whenever {@link #allocations} or the roster may have changed. The listener must not block.
     *
     * @return an action that removes the listener
     */
    Runnable watchAllocations(Runnable listener);

    /** Returns whether a node has been removed from the swarm, and so must not receive new keys. */
    boolean isRemoved(String node);

    /** Returns whether this node has been removed, and will not join again. Does not block. */
    default boolean isOutForGood() {
        return false;
    }

    /** Returns whether the node with this name is a manager. Does not block. */
    default boolean isManager(String node) {
        return false;
    }

    /** Returns the signer and verifier of the node's key exchanges. */
    default PeerAuthenticator authenticator() {
        return PeerAuthenticator.NONE;
    }

    /**
     * Registers a callback for key rotation requests. The callback runs when the swarm requires an immediate rotation
     * and this node is responsible for starting it.
     */
    void onKeyRotationRequested(Runnable rotate);

    /** Returns whether this node must stay at its advertised address even if it cannot be dialed, as a manager must. */
    default boolean isPinned() {
        return false;
    }

    /**
     * Returns further addresses at which members accept links, such as the managers' port. They are dialed if the gossip
     * seeds cannot be reached. Does not block.
     */
    default List<HostPort> linkSeeds() {
        return List.of();
    }

    /** Returns the managers' addresses, to which this node splices the connections of other nodes. Does not block. */
    default List<InetSocketAddress> managerAddresses() {
        return List.of();
    }

    /** Returns how long connections to a failed node are kept, if the swarm has set that. Does not block. */
    default Optional<Duration> gracePeriod() {
        return Optional.empty();
    }

    /** Receives the source of the other members' gossip addresses, each of which leads to the managers. */
    default void onMembers(Supplier<List<InetSocketAddress>> members) {}

    /** Receives the server to which the managers' port hands over link connections, once gossip has started. */
    default void onLinkServer(LinkServer server) {}

    /**
     * Called on an outbound-only node when its links or its own address change. Must not block.
     *
     * @param dialed the remote addresses of the links that the node has dialed, which also lead to the managers
     * @param hasRoamed whether the node's own address has changed, so that its other connections are stale
     */
    default void onHomeLinks(List<HostPort> dialed, boolean hasRoamed) {}

    /** Stops sending requests to the managers. The node's allocations remain in the swarm's state. Idempotent. */
    void stop();
}
