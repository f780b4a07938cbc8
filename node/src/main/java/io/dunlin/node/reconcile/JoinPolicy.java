package io.dunlin.node.reconcile;

/** Decides which networks a node joins and leaves as endpoints are attached and detached. */
public interface JoinPolicy {
    /** The static policy: the node stays in its configured networks and joins no others. */
    JoinPolicy STATIC = new JoinPolicy() {};

    /** Adds the network that an endpoint is about to be attached to, if the node has not joined it yet. */
    default DesiredState joinedNetwork(DesiredState desired, String network) {
        return desired;
    }

    /** Removes the network that an endpoint was detached from, if the node no longer needs it. */
    default DesiredState left(DesiredState desired, String network) {
        return desired;
    }
}
