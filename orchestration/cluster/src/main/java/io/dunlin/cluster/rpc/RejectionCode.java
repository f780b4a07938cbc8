package io.dunlin.cluster.rpc;

/** Why a request was rejected, as far as callers act on it. The ordinals are sent, so constants are only appended. */
public enum RejectionCode {
    /** Any other reason, including one that only a later version knows. */
    OTHER,
    /** The caller has been removed from the swarm, so that all of its requests will be rejected. */
    REMOVED,
    /** The caller has a valid certificate, but is missing from the cluster state. */
    UNKNOWN_NODE,
    /** A join used the key of a departed temporary node. */
    JOIN_OF_DEPARTED_NODE,
    /** A join used the key of a node that an operator has removed. */
    JOIN_OF_REMOVED_NODE,
    /** The managers cannot commit anything at the moment, so that a later attempt may succeed after all. */
    OUTAGE,
    /** The manager's version does not know the request. */
    UNKNOWN_REQUEST,
    /** The swarm does not have the network that was looked up. */
    UNKNOWN_NETWORK,
    /** The caller runs from a copy of another running node's state. */
    CLONE;

    static RejectionCode ofNumber(int number) {
        RejectionCode[] known = values();
        return number >= 0 && number < known.length ? known[number] : OTHER;
    }
}
