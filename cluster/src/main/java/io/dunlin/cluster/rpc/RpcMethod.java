package io.dunlin.cluster.rpc;

/** The RPCs of a manager, each with the role that it requires. Append only: the position is the number on the wire. */
public enum RpcMethod {
    /** A node without a certificate shows a token, and gets one. */
    JOIN(Access.ANYONE),
    /** A node gets another certificate, also if its own has expired. */
    RENEW(Access.EXPIRED_NODE),
    /** A change of the swarm's state. Each command is authorized separately. */
    DECIDE(Access.NODE),
    /** Messages of the consensus, several at a time. The answer confirms their arrival. */
    AGREE(Access.RAFT_PEER),
    /** What the caller has to know, as soon as that is not what it knows. */
    WATCH(Access.NODE),
    /** Finds a network by its name. */
    FIND(Access.NODE),
    /** Managers tell each other where they are. They need that before they can elect a leader. */
    MEET(Access.RAFT_PEER),
    /** Whether the vote of a manager that was demoted may still be needed. */
    NEED(Access.NODE),
    /** Whether the connection still leads to a manager. */
    PING(Access.ANYONE),
    /** Which of some nodes this manager hears now. */
    HEAR(Access.MANAGER),
    /** Has a manager hand on a question to a node that waits there for news. */
    CARRY(Access.MANAGER),
    /** A node answers a question. */
    RETURN(Access.NODE),
    /** The content of a secret that a task of the caller gets. */
    SECRET(Access.NODE),
    /** The private key of the root CA that is about to replace the current one. */
    ROOT_KEY(Access.MANAGER);

    private final Access access;

    RpcMethod(Access access) {
        this.access = access;
    }

    public Access access() {
        return access;
    }
}
