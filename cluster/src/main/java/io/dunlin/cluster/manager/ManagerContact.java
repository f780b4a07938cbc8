package io.dunlin.cluster.manager;

import io.dunlin.cluster.rpc.Refused;
import java.time.Duration;

/** Tracks whether a node hears from its managers, and explains why not. One thread updates it; any thread may read. */
final class ManagerContact {
    /** A leader election or the restart of a manager takes less than this, and is not worth a report. */
    static final Duration GRACE = Duration.ofSeconds(5);

    /** How managers end their refusal of a valid certificate whose node is missing from their state. */
    private static final String UNKNOWN = " is no part of this swarm";

    private final Host host;
    private boolean isEstablished;
    private long graceEnd;
    private volatile String trouble = "";
    private volatile boolean isRemoved;

    ManagerContact(Host host) {
        this.host = host;
        this.graceEnd = host.end(GRACE);
    }

    /** Whether the last attempt to hear from a manager succeeded. */
    boolean isEstablished() {
        return isEstablished;
    }

    void established() {
        isEstablished = true;
        trouble = "";
    }

    void refused(Refused refusal) {
        isEstablished = false;
        isRemoved |= refusal.isRemoval();
        trouble = explain(refusal);
    }

    /** Returns the managers' reason, with the way back if they do not know the node. */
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
            graceEnd = host.end(GRACE);
        }
        if (!isRemoved && host.isOver(graceEnd)) {
            trouble = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        }
    }

    /** Whether the swarm has removed this node, which is permanent. */
    boolean isRemoved() {
        return isRemoved;
    }

    /** Empty while the node hears from its managers. */
    String trouble() {
        return trouble;
    }
}
