package io.dunlin.kubernetes.pairs;

/** Whether the overlay reaches an address and port. */
public sealed interface Answer {
    /**
     * An authenticated peer listens there.
     *
     * @param workload the {@link Workload#id} of that peer
     * @param isDraining whether it is exiting, and wants only the connections that no other peer can take
     */
    record Served(String workload, boolean isDraining) implements Answer {}

    /**
     * No authenticated peer is known to listen there.
     *
     * @param detail what was observed
     * @param isTransient whether a peer has just stopped there, or the address has just begun to time out, so that others
     *     should be preferred for now
     */
    record Unserved(Obstacle obstacle, String detail, boolean isTransient) implements Answer {}

    /**
     * Nothing recent enough is known, and the peer is being asked.
     *
     * @param isOverdue whether a healthy peer would have answered by now
     * @param isLasting whether connections have waited for a minute in all, without an answer in between
     */
    record Waiting(boolean isOverdue, boolean isLasting) implements Answer {
        public Waiting(boolean isOverdue) {
            this(isOverdue, false);
        }
    }

    /** What keeps a connection off the overlay. */
    enum Obstacle {
        /** The address refuses connections to the pairing port. */
        NO_AGENT,
        /** Connections to the pairing port time out. */
        TCP_BLOCKED,
        /** The peer is authenticated, but datagrams of the full size do not pass in both directions. */
        UDP_BLOCKED,
        /** The peer has none of this workload's keys. */
        WRONG_KEY,
        /** The peer accepts connections, but has not answered for a minute. */
        SILENT,
        /** The peer is authenticated, but does not listen on the port. */
        OTHER_PORT,
        /** The peer listens on the port, but the kernel's connections to it time out. The program's would too. */
        PORT_BLOCKED,
        /** The peer listens on the port, but the kernel's connections to it are rejected. The program's would be too. */
        PORT_REFUSED,
        /** Anything else, such as a translated address or a limit. */
        FAILED
    }
}
