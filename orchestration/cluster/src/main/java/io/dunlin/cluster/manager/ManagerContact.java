package io.dunlin.cluster.manager;

import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import java.time.Duration;

/**
 * Tracks a node's connectivity to the managers, and the reason for any outage. One thread updates this object; any
 * thread may read it.
 */
final class ManagerContact {
    /** Outages shorter than this are not reported, so that a leader election or a manager restart raises no error. */
    static final Duration GRACE = Duration.ofSeconds(5);

    /** How long the managers need to expose a clone: its polls must alternate with the original's a few times. */
    static final Duration PROBATION = Duration.ofSeconds(2);

    private final Host host;
    private boolean isEstablished;
    private long graceEnd;
    private volatile String problem = "";
    private volatile boolean isRemoved;
    private volatile boolean isClone;
    private boolean awaitsFirstResponse;
    private volatile long probationEnd;

    /** @param isOnProbation whether the process starts from files that may be a copy; see {@link #mayBeClone} */
    ManagerContact(Host host, boolean isOnProbation) {
        this.host = host;
        this.graceEnd = host.deadline(GRACE);
        this.awaitsFirstResponse = isOnProbation;
        this.probationEnd = host.deadline(isOnProbation ? GRACE : Duration.ZERO);
    }

    /** Returns whether the last attempt to contact a manager succeeded. */
    boolean isEstablished() {
        return isEstablished;
    }

    void established() {
        isEstablished = true;
        problem = "";
        endProbationIn(PROBATION);
    }

    private void endProbationIn(Duration time) {
        if (awaitsFirstResponse) {
            awaitsFirstResponse = false;
            probationEnd = host.deadline(time);
        }
    }

    void onRejected(RejectedException rejection) {
        isEstablished = false;
        isRemoved |= rejection.code() == RejectionCode.REMOVED;
        isClone |= rejection.code() == RejectionCode.CLONE;
        problem = explain(rejection);
    }

    /**
     * Returns the error message for a rejected request, with recovery instructions if the managers do not know this
     * node.
     */
    static String explain(RejectedException rejection) {
        String text = String.valueOf(rejection.getMessage());
        return rejection.code() == RejectionCode.UNKNOWN_NODE
                ? "the managers do not know this node, because they were restored from a backup taken before it joined:"
                        + " run \"overlay-node swarm leave --force\" here, and join again"
                : text;
    }

    /** Records that a temporary node has joined again. */
    void onReadmitted() {
        isRemoved = false;
    }

    void failed(Throwable failure) {
        endProbationIn(Duration.ZERO); // A node must be able to run its tasks while no manager is reachable.
        if (isEstablished) {
            isEstablished = false;
            graceEnd = host.deadline(GRACE);
        }
        if (!isRemoved && host.isExpired(graceEnd)) {
            problem = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        }
    }

    /** Returns whether the swarm has removed this node's current ID. */
    boolean isRemoved() {
        return isRemoved;
    }

    /** Implements {@link ClusterMember#isClone}. */
    boolean isClone() {
        return isClone;
    }

    /** Implements {@link ClusterMember#mayBeClone}. */
    boolean mayBeClone() {
        return isClone || host.nanoClock().getAsLong() - probationEnd < 0;
    }

    /** Returns why the node has no contact with its managers, or an empty string if it is in contact. */
    String problem() {
        return problem;
    }
}
