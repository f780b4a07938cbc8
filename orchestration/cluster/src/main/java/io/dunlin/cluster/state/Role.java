package io.dunlin.cluster.state;

/** The role of a node in its swarm. New constants must be added at the end, because the ordinal is persisted. */
public enum Role {
    /** A node that runs tasks and carries overlay traffic, and requests allocations from the managers. */
    WORKER,
    /** A worker that also replicates the cluster state with Raft. */
    MANAGER
}
