package io.dunlin.node.reconcile;

/** Decides which networks a node joins and leaves as endpoints are attached and detached. */
public interface JoinPolicy {
    /** The static policy: the node stays in its configured networks and joins no others. */
    JoinPolicy STATIC = new JoinPolicy() {};

    /**
     * Adds the network to the desired state if the node has not joined it yet. Called before an endpoint is attached to
     * the network.
     */
    default DesiredState joinedNetwork(DesiredState desired, String network) {
        return desired;
    }

    /**
     * Removes the network from the desired state if the node no longer needs it. Called after an endpoint is detached
     * from the network.
     */
    default DesiredState left(DesiredState desired, String network) {
        return desired;
    }

    /**
     * Returns whether the networks belong to a swarm's managers. The node can then leave a network that it does not
     * use, because the network outlives its members.
     */
    default boolean isInSwarm() {
        return false;
    }

    /** Returns false if the node is in no swarm, or its managers do not know the network. May ask a manager. */
    default boolean mayExistInSwarm(String network) {
        return false;
    }

    /** Leaves a network if the swarm has replaced it with another one of the same name. May ask a manager. */
    default void leaveIfReplaced(String network) {}
}
