package io.dunlin.cluster.rpc;

/** The role that a caller must have for an RPC. Each {@link RpcMethod} declares one. */
public enum Access {
    /** No certificate is needed. */
    ANYONE,
    /** A node that has not been removed, even if its certificate has expired. */
    EXPIRED_NODE,
    /** A worker or manager that has not been removed. */
    NODE,
    /** A participant in Raft: a manager, or a former one whose vote is still needed. */
    RAFT_PEER,
    /** A node that is a manager both by its certificate and by the cluster state. */
    MANAGER
}
