package io.dunlin.links;

/** The events that {@link Links#counters} counts. */
public enum LinkCounter {
    /** Dialed and accepted links that completed the handshake. */
    OPENED,
    CLOSED,
    /** Connections that were passed on to a manager. */
    SPLICED,
    /** Connections that were rejected or evicted because a limit on their number was reached. */
    REFUSED_TOO_MANY,
    /** Connections that did not complete the handshake in time. */
    REFUSED_LATE,
    /** Connections that ended during the handshake, or did not follow the protocol. */
    REFUSED_BROKEN,
    /** Connections whose peer had a different gossip key or label. */
    REFUSED_WRONG_KEY,
    /** Connections for a manager when none was reachable. */
    REFUSED_NO_MANAGER,
    /** Failed attempts to accept a connection, usually for lack of file descriptors or threads. */
    NOT_ACCEPTED,
    /** Incoming and outgoing messages that did not fit into the memory budget. */
    MESSAGES_DROPPED
}
