package io.dunlin.cluster.rpc;

import java.io.IOException;

/** Who was called does not do what it was asked for, and says why. Asking again changes nothing. */
public final class Refused extends IOException {
    private static final long serialVersionUID = 1;

    private static final String REMOVED = " was removed from this swarm";

    public Refused(String message) {
        super(message);
    }

    /** Refuses a node that the swarm has removed. */
    public static Refused removed(String node) {
        return new Refused("node " + node + REMOVED);
    }

    /** Whether the node that asked was removed, and will be refused everything. */
    public boolean isRemoval() {
        return String.valueOf(getMessage()).endsWith(REMOVED);
    }
}
