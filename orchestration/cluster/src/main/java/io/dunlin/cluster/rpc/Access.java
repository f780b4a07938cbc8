package io.dunlin.cluster.rpc;

/** The role that a caller must have for an RPC. Each {@link RpcMethod} declares one. */
public enum Access {
    /** No certificate is needed. */
    ANYONE,
    /** The caller must be a node that has not been removed; its certificate may have expired. */
    EXPIRED_NODE,
    /** The caller must be a worker or manager that has not been removed. */
    NODE,
    /** The caller must be a Raft participant: a manager, or a former manager whose vote is still needed. */
    RAFT_PEER,
    /** The caller must be a manager according to both its certificate and the cluster state. */
    MANAGER
}
