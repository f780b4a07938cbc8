package io.dunlin.cluster.rpc;

import java.io.IOException;

/** Thrown when the peer rejects a request. The message gives the reason, and retrying does not help. */
public final class RejectedException extends IOException {
    private static final long serialVersionUID = 1;

    /**
     * The suffix of the error message for a removed node. Released versions send and match this string, so it must not
     * change.
     */
    private static final String REMOVED = " was removed from this swarm";

    public RejectedException(String message) {
        super(message);
    }

    /** Returns the exception that rejects a request from a removed node. */
    public static RejectedException removed(String node) {
        return new RejectedException("node " + node + REMOVED);
    }

    /** Returns whether the caller has been removed from the swarm, so that all of its requests will be rejected. */
    public boolean isRemoval() {
        return String.valueOf(getMessage()).endsWith(REMOVED);
    }

    /**
     * Returns whether the caller has a valid certificate, but is missing from the cluster state. This matches the words
     * that all versions send.
     */
    public boolean isUnknownNode() {
        return String.valueOf(getMessage()).endsWith(" is no part of this swarm");
    }

    /** Returns whether a join used the key of a departed temporary node. This matches the words that all versions send. */
    public boolean isDeparture() {
        return String.valueOf(getMessage()).contains(" has departed from this swarm: ");
    }

    /** Returns whether a join used the key of a node that an operator has removed. */
    public boolean isJoinOfRemovedNode() {
        return String.valueOf(getMessage()).contains(REMOVED + ": ");
    }

    /**
     * Returns whether the managers cannot commit anything at the moment, so that a later attempt may succeed after all.
     * This matches the words that all versions send.
     */
    public boolean isOutage() {
        String message = String.valueOf(getMessage());
        return message.startsWith("no quorum: ") || message.startsWith("this manager is stopped, ");
    }

    /** Returns whether the manager's version does not know the request. This matches the words that all versions send. */
    public boolean isUnknownRequest() {
        return String.valueOf(getMessage()).contains("upgrade it");
    }

    /**
     * Returns whether a lookup was rejected because the swarm has no such network. A rejection has no code, so this
     * matches the words that all versions send.
     */
    public boolean isUnknownNetwork(String name) {
        return String.valueOf(getMessage()).contains("network " + name + " not found");
    }
}
