package io.dunlin.node.reconcile;

/** Which networks a node takes part in as its endpoints come and go. */
public interface Participation {
    /** A node that stays in the networks it was told to be part of, and joins no others. */
    Participation AS_TOLD = new Participation() {};

    /** Adds the network that an endpoint is about to be attached to, where the node is not part of it yet. */
    default DesiredState joined(DesiredState wanted, String network) {
        return wanted;
    }

    /** Leaves out the network that an endpoint was detached from, where the node has no more use for it. */
    default DesiredState left(DesiredState wanted, String network) {
        return wanted;
    }
}
