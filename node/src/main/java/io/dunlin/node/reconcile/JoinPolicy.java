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
}
