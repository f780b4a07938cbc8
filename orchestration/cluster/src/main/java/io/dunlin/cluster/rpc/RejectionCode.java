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

    /**
     * Recognizes the sentence of a manager up to version 0.4.0, which sends no code. Nodes of those versions match the same
     * words, so managers must keep them.
     */
    static RejectionCode ofReleasedMessage(String message) {
        if (message.endsWith(" was removed from this swarm")) {
            return REMOVED;
        } else if (message.endsWith(" is no part of this swarm")) {
            return UNKNOWN_NODE;
        } else if (message.contains(" has departed from this swarm: ")) {
            return JOIN_OF_DEPARTED_NODE;
        } else if (message.contains(" was removed from this swarm: ")) {
            return JOIN_OF_REMOVED_NODE;
        } else if (message.startsWith("no quorum: ") || message.startsWith("this manager is stopped, ")) {
            return OUTAGE;
        } else if (message.startsWith("this manager ") && message.contains("upgrade it")) {
            return UNKNOWN_REQUEST;
        } else if (message.startsWith("network ") && message.contains(" not found")) {
            return UNKNOWN_NETWORK;
        }
        // Managers up to version 0.3.0 may blame the original. Their message ends differently, so a node keeps its
        // tasks.
        return message.contains(" is running twice, and this process is the clone: it started later") ? CLONE : OTHER;
    }
}
