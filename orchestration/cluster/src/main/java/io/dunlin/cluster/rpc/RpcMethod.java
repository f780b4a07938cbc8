package io.dunlin.cluster.rpc;

/**
 * The RPC methods that a manager serves, each with the role required to call it. New constants must be added at the
 * end, because the ordinal is sent on the wire.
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
    /** Long-polls for the calling node's assignments; the call returns as soon as they change. */
    WATCH(Access.NODE),
    /** Looks up a network by its name. */
    FIND(Access.NODE),
    /** Exchanges the known manager addresses, which managers need before they can elect a leader. */
    MEET(Access.RAFT_PEER),
    /** Asks whether the Raft group may still need a demoted manager's vote. */
    NEED(Access.NODE),
    /** Checks that the connection is still alive. */
    PING(Access.ANYONE),
    /** Asks which of the given nodes are currently in contact with this manager. */
    HEAR(Access.MANAGER),
    /** Asks a manager to relay a query to a node that has a long poll open with that manager. */
    CARRY(Access.MANAGER),
    /** Delivers a node's reply to a manager's query. */
    RETURN(Access.NODE),
    /** Fetches the value of a secret used by one of the calling node's tasks. */
    SECRET(Access.NODE),
    /** Fetches the new root CA's private key during a CA rotation. */
    ROOT_KEY(Access.MANAGER),
    /** Like {@link #JOIN}, for a temporary node. */
    JOIN_TEMPORARY(Access.ANYONE),
    /** Checks that a node with a manager's join token can be dialed, before it joins. */
    DIAL_BACK(Access.ANYONE),
    /** Passes a node's reply on to the manager that issued the query, which the node may be unable to reach. */
    RELAY_REPLY(Access.MANAGER),
    /** Lists the names of the attachable networks. */
    LIST_ATTACHABLE(Access.NODE),
    /** Moves the calling node from its scoped token to the one that it presents. */
    MOVE_TO_TOKEN(Access.NODE);

    private final Access access;

    RpcMethod(Access access) {
        this.access = access;
    }

    public Access access() {
        return access;
    }
}
