package io.dunlin.cluster.manager;

import io.dunlin.cluster.rpc.Refused;
import java.time.Duration;

/**
 * Tracks whether a node is in contact with its managers, and why not. One thread updates it; any thread may read it.
 */
final class ManagerContact {
    /** Outages shorter than this are not reported: a leader election or the restart of a manager takes less. */
    static final Duration GRACE = Duration.ofSeconds(5);

    /**
     * The suffix with which managers reject a valid certificate whose node is missing from their state. Released
     * versions send and match this text, so it must not change.
     */
    private static final String UNKNOWN = " is no part of this swarm";

    private final Host host;
    private boolean isEstablished;
    private long graceEnd;
    private volatile String problem = "";
    private volatile boolean isRemoved;

    ManagerContact(Host host) {
        this.host = host;
        this.graceEnd = host.deadline(GRACE);
    }

    /** Returns whether the last attempt to contact a manager succeeded. */
    boolean isEstablished() {
        return isEstablished;
    }

    void established() {
        isEstablished = true;
        problem = "";
    }

    void refused(Refused refusal) {
        isEstablished = false;
        isRemoved |= refusal.isRemoval();
        problem = explain(refusal);
    }

    /** Returns the managers' reason for a refusal, with the remedy if they do not know the node. */
    static String explain(Refused refusal) {
        String text = String.valueOf(refusal.getMessage());
        return text.endsWith(UNKNOWN)
                ? "the managers do not know this node, which joined after the backup that they were restored from:"
                        + " run \"overlay-node swarm leave --force\" here, and join again"
                : text;
    }

    void failed(Throwable failure) {
        if (isEstablished) {
            isEstablished = false;
            graceEnd = host.deadline(GRACE);
        }
        if (!isRemoved && host.isExpired(graceEnd)) {
            problem = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        }
    }

    /** Returns whether the swarm has removed this node, which is permanent. */
    boolean isRemoved() {
        return isRemoved;
    }

    /** Returns why the node has no contact with its managers; empty if it has. */
    String problem() {
        return problem;
    }
}
