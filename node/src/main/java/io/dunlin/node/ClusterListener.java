package io.dunlin.node;

import java.util.List;

/**
 * Receives the state of the other nodes, of their endpoints and of the members of services, and then its changes. Register it with
 * {@link NodePeers#subscribe}, and override the methods that you need.
 *
 * <p><b>Order.</b> The current state comes first, as calls of {@link #nodeJoined}, {@link #nodeFailed},
 * {@link #endpointAdded}, {@link #endpointRefused} and {@link #membersChanged}, and ends with {@link #initialized}. The changes follow in the order in which the local node has
 * applied them, with no gap and no duplicate. A node joins before its endpoints are added, and they are removed before it
 * leaves or restarts. The node's own views, such as {@link NodePeers#all}, may be ahead of the calls.
 *
 * <p><b>Endpoints</b> are those of {@link NetworkPeers#all}, in every network that the local node is attached to. They are
 * added and removed with the network. An endpoint is identified by its network, its node and its name.
 *
 * <p><b>Threads.</b> Each subscription has a thread of its own, which makes one call at a time and holds no lock. A method
 * may block, and may call or close the node. Whatever it throws is logged, appears in {@link OverlayNode#health} if it
 * recurs, and does not end the subscription.
 *
 * <p><b>Slow listeners.</b> Once 4,096 changes or members are queued, further ones are coalesced into their net effect. The listener
 * may then miss an endpoint that came and went, or a failure that has ended. It still reaches the current state, and learns
 * of the restart of every node that it knows.
 *
 * @since 0.7.0
 */
public interface ClusterListener {
    /** Called when a node joins, or returns after {@link #nodeFailed}. {@link NodePeers#find} describes it. */
    default void nodeJoined(String node) {}

    /**
     * Called when a node is declared dead. Its endpoints are then reported as changed, because they are
     * {@linkplain PeerEndpoint#isHeld() held} until it returns or is forgotten.
     */
    default void nodeFailed(String node) {}

    /** Called when a node has left gracefully, or has been forgotten after a failure. */
    default void nodeLeft(String node) {}

    /**
     * Called when a known node has been replaced by a new run with the same name, even if it was never declared dead. Drop
     * whatever you keep for the old run. The endpoints of the old run have been removed, and those of the new run follow.
     * A node that leaves gracefully and starts again is usually reported as having left and joined instead.
     */
    default void nodeRestarted(String node) {}

    /** Called when an endpoint appears in the named network. The local node has already applied its routes. */
    default void endpointAdded(String network, PeerEndpoint endpoint) {}

    /** Called when an endpoint's addresses or {@link PeerEndpoint#isHeld()} change. */
    default void endpointChanged(String network, PeerEndpoint before, PeerEndpoint now) {}

    /** Called when an endpoint disappears, with the value that was last reported. */
    default void endpointRemoved(String network, PeerEndpoint endpoint) {}

    /**
     * Called when an endpoint of the <em>local</em> node has been cut off, because another holder of its address has the better
     * claim. Unless the address is static, close the endpoint and attach it again. Check {@link Endpoint#refusal} first,
     * because the name may belong to a newer endpoint by now. Not called in a swarm.
     *
     * @since 0.8.0
     */
    default void endpointRefused(String network, String endpoint, String reason) {}

    /**
     * Called with all {@linkplain NetworkServices#members members} of a service, including the local ones, when any of them
     * has changed. The list is empty when the last one has gone.
     *
     * @param service the service's name, in lower case
     * @since 0.9.0
     */
    default void membersChanged(String network, String service, List<ServiceMember> members) {}

    /**
     * Called once, when the state at the time of subscription has been reported. A node that has just started may not know
     * the whole cluster yet.
     */
    default void initialized() {}
}
