package io.dunlin.cluster.rpc;

/**
 * The RPCs of a manager, each with the role that it requires. Constants may only be appended, because the ordinal is
 * sent on the wire.
 */
public enum RpcMethod {
    /** Exchanges a join token for a node's first certificate. */
    JOIN(Access.ANYONE),
    /** Renews a node's certificate, even if it has expired. */
    RENEW(Access.EXPIRED_NODE),
    /** Commits a change to the cluster state. Each command is authorized separately. */
    DECIDE(Access.NODE),
    /** Delivers a batch of Raft messages. The response acknowledges their receipt. */
    AGREE(Access.RAFT_PEER),
    /** Long-polls for the caller's assignments, and returns as soon as they change. */
    WATCH(Access.NODE),
    /** Looks up a network by its name. */
    FIND(Access.NODE),
    /** Exchanges the known manager addresses, which managers need before they can elect a leader. */
    MEET(Access.RAFT_PEER),
    /** Asks whether the vote of a demoted manager may still be needed. */
    NEED(Access.NODE),
    /** Checks that the connection is still alive. */
    PING(Access.ANYONE),
    /** Asks which of the given nodes are currently in contact with this manager. */
    HEAR(Access.MANAGER),
    /** Asks a manager to deliver a query to a node that is polling it. */
    CARRY(Access.MANAGER),
    /** Delivers a node's reply to a manager's query. */
    RETURN(Access.NODE),
    /** Fetches the content of a secret that a task of the caller uses. */
    SECRET(Access.NODE),
    /** Fetches the private key of the root CA that is about to replace the current one. */
    ROOT_KEY(Access.MANAGER);

    private final Access access;

    RpcMethod(Access access) {
        this.access = access;
    }

    public Access access() {
        return access;
    }
}
