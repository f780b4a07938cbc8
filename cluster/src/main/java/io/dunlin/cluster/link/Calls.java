package io.dunlin.cluster.link;

/** What a manager may be called for. Append only: the place is the number on the wire. */
public enum Calls {
    /** A node without a certificate shows a token, and gets one. */
    JOIN,
    /** A node gets another certificate, also if its own has expired. */
    RENEW,
    /** A change of the swarm's state. */
    DECIDE,
    /** Messages of the consensus, several at a time. The answer confirms their arrival. */
    AGREE,
    /** What the caller has to know, as soon as that is not what it knows. */
    WATCH,
    /** Finds a network by its name. */
    FIND,
    /** Managers tell each other where they are. */
    MEET,
    /** Whether the vote of a manager that was demoted may still be needed. */
    NEED,
    /** Whether the connection still leads to a manager. */
    PING,
    /** Which of some nodes this manager hears now. */
    HEAR,
    /** Has a manager hand on a question to a node that waits there for news. */
    CARRY,
    /** A node answers a question. */
    RETURN,
    /** The content of a secret that a task of the caller gets. */
    SECRET
}
